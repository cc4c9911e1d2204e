# SPDX-License-Identifier: Apache-2.0
"""What can go wrong. `status` is the exit status of docs/reference/errors.md."""


class WorkerError(Exception):
    """Its message is written for the user."""

    status = 1


class UsageError(WorkerError):
    status = 2


class BadInputError(WorkerError):
    status = 3


class UnavailableError(WorkerError):
    """The same request may succeed later, after `retry_after` seconds if the server says so."""

    status = 6

    def __init__(self, message: str, retry_after: float = 0) -> None:
        super().__init__(message)
        self.retry_after = retry_after


class RefusedError(WorkerError):
    status = 7


class MachineError(WorkerError):
    """This machine or its installation has failed, so the failure says nothing about the job."""


class UnfitError(MachineError, RefusedError):
    """It has failed the test at the start."""


class CrowdedError(WorkerError):
    """Other programs have needed the processors for so long that the task is given back."""


class UnwantedError(WorkerError):
    """The task's result can no longer count, so the worker asks for the next."""


class GoneError(UnwantedError):
    """The aggregator no longer keeps these weights or steps."""


class WithdrawnError(WorkerError):
    """The job's dataset holds images that were withdrawn."""
