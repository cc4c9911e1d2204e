// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/connection_options.h"
#include "trainer/commands/commands.h"

namespace frag::trainer {

void add_aggregator(cli::Command& command, std::string& aggregator) {
  command.option("--aggregator", aggregator, "Address of the aggregator (http://HOST:PORT)")
      .value_name("URL")
      .required();
  cli::add_connection_options(command);
}

cli::Option add_job(cli::Command& command, std::optional<std::int64_t>& job) {
  return command.option("--job", job, "Number of the job").positive().default_text("the newest");
}

void add_token(cli::Command& command, std::string& token, const std::string& role) {
  command.option("--token", token, "Token with " + role + ", if the aggregator requires one")
      .value_name("TOKEN")
      .environment("FRAG_TOKEN");
}

}  // namespace frag::trainer
