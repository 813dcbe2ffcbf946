"""The `brokerbench` command."""

import os
import signal
import subprocess
import sys

from ._errors import ClusterError
from ._node import CLI, explain_launch_failure, find_node, node_environment


def main() -> None:
    try:
        node = find_node()
    except ClusterError as error:
        sys.exit(str(error))
    command = [node, str(CLI), *sys.argv[1:]]
    try:
        if sys.platform != "win32":
            os.execve(node, command, node_environment())
        # Windows has no real exec. Ctrl+C reaches Node too, which needs time to stop its cluster.
        signal.signal(signal.SIGINT, lambda *_: None)
        sys.exit(subprocess.call(command, env=node_environment()))
    except OSError as error:
        sys.exit(explain_launch_failure(node, error))


if __name__ == "__main__":
    main()
