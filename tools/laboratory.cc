// SPDX-License-Identifier: Apache-2.0
//
// frag laboratory: one workbench for many people. The program frag-workbench does the work.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct LaboratoryArguments {
  std::string state, address, certificate, key, grid, encoder, name;
  std::string device = "auto";
  std::vector<std::string> offers, programs;
  std::uint64_t quota = std::uint64_t{50} << 30;
  int port = 0, tls_port = 0;
  bool is_behind_proxy = false, renews = false, json = false;
};

using SharedLaboratory = std::shared_ptr<LaboratoryArguments>;

void hand_over(const char* what, const LaboratoryArguments& given) {
  const Json asked{{"do", what},
                   {"state", given.state},
                   {"address", given.address},
                   {"certificate", given.certificate},
                   {"key", given.key},
                   {"grid", given.grid},
                   {"encoder", given.encoder},
                   {"name", given.name},
                   {"device", given.device},
                   {"offers", given.offers},
                   {"programs", given.programs},
                   {"quota", given.quota},
                   {"port", given.port},
                   {"tls_port", given.tls_port},
                   {"behind_proxy", given.is_behind_proxy},
                   {"renew", given.renews},
                   {"json", given.json}};
  become_workbench({"--laboratory", json_text(asked)});
}

cli::Command& add_for_state(cli::Command& laboratory, const SharedLaboratory& arguments,
                            const char* name, const char* summary, const char* example) {
  cli::Command& command = laboratory.command(name, summary, example);
  command.option("--state", arguments->state, "State folder of the laboratory")
      .value_name("DIR")
      .required();
  command.action([arguments, name] { hand_over(name, *arguments); });
  return command;
}

void add_commands_for_people(cli::Command& laboratory, const SharedLaboratory& arguments) {
  cli::Command& invite =
      add_for_state(laboratory, arguments, "invite", "Print the link with which a person enters",
                    "frag laboratory invite anna --state lab");
  invite.argument("name", arguments->name, "Name of the person: letters, digits, - and _")
      .required();
  invite.flag("--renew", arguments->renews, "Replace the person's link; the old one ends at once");
  add_for_state(laboratory, arguments, "revoke", "End a person's link at once",
                "frag laboratory revoke anna --state lab")
      .argument("name", arguments->name, "Name of the person")
      .required();
  add_for_state(laboratory, arguments, "list", "List the people and the projects",
                "frag laboratory list --state lab")
      .flag("--json", arguments->json, "Print JSON");
}

void add_options_for_tls(cli::Command& command, LaboratoryArguments& arguments) {
  command
      .option("--address", arguments.address, "Name and port under which people reach this machine")
      .value_name("HOST:PORT");
  const cli::Option certificate = command
                                      .option("--certificate", arguments.certificate,
                                              "Certificate for that name, with its chain, in PEM")
                                      .value_name("FILE")
                                      .default_text("one that signs itself");
  const cli::Option key = command.option("--key", arguments.key, "Private key of that certificate")
                              .value_name("FILE")
                              .needs(certificate);
  cli::Option(certificate).needs(key);
  const cli::Option tls_port =
      command
          .option("--tls-port", arguments.tls_port,
                  "Port on which nginx listens, if that of --address is forwarded to it")
          .range(1, 65535)
          .default_text("that of --address");
  const cli::Option port =
      command.option("--port", arguments.port, "Port on 127.0.0.1, without TLS (0: any free port)")
          .range(0, 65535);
  command
      .flag("--behind-proxy", arguments.is_behind_proxy,
            "Start no nginx; your own proxy provides TLS, and passes requests to --port")
      .needs(port)
      .excludes(certificate)
      .excludes(tls_port);
}

}  // namespace

void add_laboratory(cli::Command& program) {
  const auto arguments = std::make_shared<LaboratoryArguments>();
  cli::Command& command = program.command(
      "laboratory", "Serve the workbench to a whole laboratory, whose people need only a browser",
      "frag laboratory --state lab --address lab.example.org:8443 --offer /data/slides\n"
      "  frag laboratory invite anna --state lab");
  command
      .option("--state", arguments->state, "Folder for all projects, with their images and models")
      .value_name("DIR");
  add_options_for_tls(command, *arguments);
  command
      .option("--offer", arguments->offers,
              "Folder from which every person may choose images; may be repeated")
      .value_name("DIR")
      .one_value_each();
  command.option("--quota", arguments->quota, "Most bytes of a project, such as 200GiB")
      .bytes(cli::KiloIs::binary);
  command
      .option("--grid", arguments->grid,
              "Owner's invitation to a grid, which a project uses once a member agrees")
      .value_name("FILE");
  command
      .option("--encoder", arguments->encoder,
              "Encoder of all projects, as --from of fragtrain auto")
      .value_name("NAME")
      .default_text("DINOv2-S, 84 MiB from the Hugging Face hub");
  command
      .option("--device", arguments->device,
              "Device to compute on: cpu, cuda, cuda:1, or auto (a GPU if one is usable)")
      .value_name("DEVICE");
  command
      .option("--programs", arguments->programs,
              "Further folder with libraries or programs that projects need; may be repeated")
      .value_name("DIR")
      .one_value_each();
  add_commands_for_people(command, arguments);
  command.action([arguments] {
    if (arguments->state.empty() || arguments->address.empty())
      throw Error(Errc::usage,
                  "give --state and --address, as in --state lab --address lab.example.org:8443");
    hand_over("serve", *arguments);
  });
}

}  // namespace frag
