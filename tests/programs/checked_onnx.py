# SPDX-License-Identifier: Apache-2.0
"""Opens an export in ONNX Runtime, once ONNX's own strict checker has accepted it.

Both come from tests/install-others. The checker needs a newer numpy than Debian's, so it runs in a
process of its own.
"""

import os
import subprocess
import sys
from pathlib import Path

OTHERS = Path(os.environ.get("FRAG_OTHERS", "/nowhere"))
sys.path.append(str(OTHERS / "python"))

import onnxruntime  # noqa: E402

CHECK = "import onnx, sys; onnx.checker.check_model(sys.stdin.buffer.read(), full_check=True)"


def session_of(export="model.onnx"):
    """Takes the path of the file, or its bytes."""
    content = export if isinstance(export, bytes) else Path(export).read_bytes()
    environment = {"PYTHONPATH": OTHERS / "onnx"}
    subprocess.run([sys.executable, "-c", CHECK], input=content, env=environment, check=True)
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads, options.log_severity_level = 1, 4
    options.add_session_config_entry("session.strict_shape_type_inference", "1")
    return onnxruntime.InferenceSession(content, options)
