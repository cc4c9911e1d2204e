// SPDX-License-Identifier: Apache-2.0
import java.util.Scanner;
import java.util.logging.LogManager;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.log4j.Level;
import org.apache.log4j.Logger;

/**
 * Runs HDFS with three data nodes in a folder, until its input ends. Prints the address of its web
 * server. A line "kill N" stops data node N.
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
        cluster.stopDataNode(Integer.parseInt(commands.nextLine().split(" ")[1]));
        System.out.println("\nstopped");
      }
    }
  }
}
