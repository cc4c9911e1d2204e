// SPDX-License-Identifier: Apache-2.0
import java.util.Scanner;
import java.util.logging.LogManager;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.datanode.DataNodeTestUtils;
import org.apache.log4j.Level;
import org.apache.log4j.Logger;

/**
 * Runs HDFS with three data nodes in a folder, until its input ends. Prints the address of its web
 * server. A line "kill N" stops data node N. The name node knows of that at once; otherwise it
 * would send clients there at random for ten minutes.
 */
public class HdfsCluster {
  public static void main(String[] arguments) throws Exception {
    LogManager.getLogManager().reset();
    Logger.getRootLogger().setLevel(Level.OFF);
    Configuration settings = new Configuration();
    settings.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    settings.set("dfs.permissions.enabled", "false");
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(settings).numDataNodes(3).build()) {
      cluster.waitActive();
      System.out.println("\nlistening on " + cluster.getHttpUri(0));
      Scanner commands = new Scanner(System.in);
      while (commands.hasNextLine()) {
        int number = Integer.parseInt(commands.nextLine().split(" ")[1]);
        DataNode node = cluster.getDataNodes().get(number);
        var id = node.getDatanodeId();
        DataNodeTestUtils.setHeartbeatsDisabledForTests(node, true);
        cluster.setDataNodeDead(id);
        cluster.stopDataNode(number);
        cluster.setDataNodeDead(id); // a last heartbeat may have revived it
        System.out.println("\nstopped");
      }
    }
  }
}
