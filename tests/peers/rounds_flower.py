# SPDX-License-Identifier: Apache-2.0
"""rounds_flower.py ROUNDS: two clients of Flower train ResNet-18 for one step in each round.

The server averages both results. Each client has a batch of 32 images of 32 px in memory.
"""

import contextlib
import os
import socket
import subprocess
import sys
import time

os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1", FLWR_LOG_LEVEL="ERROR")
CLIENTS, BATCH, EDGE = 2, 32, 32


def client(address):
    import flwr
    import torch
    import torchvision

    torch.set_num_threads(1)
    model = torchvision.models.resnet18(num_classes=2)
    images, labels = torch.randn(BATCH, 3, EDGE, EDGE), torch.arange(BATCH) % 2

    class Client(flwr.client.NumPyClient):
        def get_parameters(self, config):
            return [one.numpy() for one in model.state_dict().values()]

        def fit(self, parameters, config):
            tensors = map(torch.from_numpy, parameters)
            model.load_state_dict(dict(zip(model.state_dict(), tensors, strict=True)))
            optimizer = torch.optim.SGD(model.parameters(), lr=0.01)
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(images), labels).backward()
            optimizer.step()
            return self.get_parameters(config), BATCH, {}

    flwr.client.start_client(server_address=address, client=Client().to_client())


def server(address, rounds):
    from flwr.server import ServerConfig, start_server, strategy

    mean = strategy.FedAvg(min_available_clients=CLIENTS, fraction_evaluate=0)
    start_server(server_address=address, config=ServerConfig(int(rounds)), strategy=mean)


def start(role, *arguments):
    return subprocess.Popen([sys.executable, __file__, role.__name__, *arguments])


def main(rounds):
    with socket.create_server(("127.0.0.1", 0)) as probe:
        host, port = probe.getsockname()
    processes = [start(server, f"{host}:{port}", rounds)]
    while processes[0].poll() is None:  # clients do not wait for their server
        with contextlib.suppress(ConnectionError), socket.create_connection((host, port)):
            break
        time.sleep(0.1)
    processes += [start(client, f"{host}:{port}") for _ in range(CLIENTS)]
    sys.exit(max(abs(one.wait()) for one in processes))


if __name__ == "__main__":
    main(sys.argv[1]) if len(sys.argv) == 2 else globals()[sys.argv[1]](*sys.argv[2:])
