# SPDX-License-Identifier: Apache-2.0
"""`python -m fragworker` also works if pip's folder of commands is not on the PATH."""

from .command import main

if __name__ == "__main__":
    main()
