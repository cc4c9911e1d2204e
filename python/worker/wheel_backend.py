# SPDX-License-Identifier: Apache-2.0
"""Builds the wheel of libfrag-worker, for pip (PEP 517) or as `wheel_backend.py FOLDER`.

The aggregator has the wheel compiled in, and people install it by its digest. So the build needs
nothing but Python, and gives the same bytes on every machine.
"""

import base64
import hashlib
import re
import sys
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent

# torch does not tell pip which NumPy it can use. From 2.4.1 on, it takes NumPy 2 on every system,
# but its last release for Intel Macs is 2.2.2.
METADATA = """\
Metadata-Version: 2.4
Name: libfrag-worker
Version: {version}
Summary: Lends a Windows, macOS or Linux desktop to a laboratory's libfrag grid
License-Expression: Apache-2.0
License-File: LICENSE
Requires-Python: >=3.10
Requires-Dist: torch>=2.2.2,<3
Requires-Dist: torch>=2.4.1; sys_platform != "darwin" or platform_machine != "x86_64"
Requires-Dist: numpy>=1.26,<3
Requires-Dist: numpy<2; sys_platform == "darwin" and platform_machine == "x86_64"
Requires-Dist: psutil
Requires-Dist: xxhash
"""
WHEEL = "Wheel-Version: 1.0\nGenerator: libfrag\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def record_of(name: str, text: str) -> str:
    content = text.encode()
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    return f"{name},sha256={digest},{len(content)}\n"


def build_wheel(
    wheel_directory: str, config_settings: object = None, metadata_directory: object = None
) -> str:
    del config_settings, metadata_directory  # pip passes them, but there is nothing to choose
    project = (ROOT / "CMakeLists.txt").read_text("utf-8")
    (version,) = re.findall(r"libfrag VERSION ([0-9.]+)", project)
    info = f"libfrag_worker-{version}.dist-info"
    sources = sorted(HERE.glob("fragworker/*.py"))
    files = {f"fragworker/{source.name}": source.read_text("utf-8") for source in sources}
    files[f"{info}/METADATA"] = METADATA.format(version=version)
    files[f"{info}/WHEEL"] = WHEEL
    files[f"{info}/entry_points.txt"] = "[console_scripts]\nfragworker = fragworker.command:main\n"
    files[f"{info}/licenses/LICENSE"] = (ROOT / "LICENSE").read_text("utf-8")
    records = "".join(record_of(*file) for file in files.items())
    files[f"{info}/RECORD"] = f"{records}{info}/RECORD,,\n"

    wheel = f"libfrag_worker-{version}-py3-none-any.whl"
    with zipfile.ZipFile(Path(wheel_directory, wheel), "w") as archive:
        for name, text in files.items():
            member = zipfile.ZipInfo(name)
            member.create_system, member.external_attr = 3, 0o100644 << 16  # a plain Unix file
            archive.writestr(member, text)
    return wheel


if __name__ == "__main__":
    build_wheel(sys.argv[1])
