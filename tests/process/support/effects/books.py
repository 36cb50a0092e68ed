"""The bank's own record of what it has done, and the rules that pawl must keep towards it."""
import dataclasses
import threading
from typing import Literal


@dataclasses.dataclass(frozen=True)
class Fault:
    """What the bank does with one request."""

    reply: str  # a key of the server's table of replies
    charges: bool
    shows: Literal['none', 'unknown', 'done']  # what a client can conclude from the reply
    is_transient: bool = False

    def __str__(self) -> str:
        return f'{"charge_" if self.charges else ""}{self.reply}'


SUCCESS = Fault('ok', charges=True, shows='done')


@dataclasses.dataclass
class Account:
    """One order. Its requests meet the faults in turn, and then succeed."""

    faults: tuple[Fault, ...]
    honours_keys: bool
    is_at_most_once: bool
    served: list[Fault] = dataclasses.field(default_factory=list)
    charges: list[str] = dataclasses.field(default_factory=list)  # their keys
    refund_count: int = 0
    violations: list[str] = dataclasses.field(default_factory=list)
    lock: threading.Lock = dataclasses.field(default_factory=threading.Lock)

    def next_fault(self) -> Fault:
        return self.faults[len(self.served)] if len(self.served) < len(self.faults) else SUCCESS

    def serve(self, key: str) -> str:
        """Handles one request, and returns the name of the reply."""
        with self.lock:
            if any(fault.shows == 'done' for fault in self.served):
                self.violations.append('an accepted request was sent again')
            if self.charges and self.is_at_most_once:
                self.violations.append('an at-most-once request was sent again after its effect')
            if self.charges and key not in self.charges:
                self.violations.append('the work was sent under a second key')
            if self.refund_count:
                self.violations.append('a request followed its refund')

            fault = self.next_fault()
            self.served.append(fault)
            if fault.charges and not (self.honours_keys and key in self.charges):
                self.charges.append(key)
            return fault.reply

    def refund(self) -> None:
        with self.lock:
            if not self.charges:
                self.violations.append('a refund has no charge')
            if self.refund_count:
                self.violations.append('an accepted refund was sent again')
            self.refund_count += 1

    def close(self, *, is_paid: bool) -> None:
        """Compares the books with what the finished run reports."""
        holds_money = bool(self.charges) and not self.refund_count
        if holds_money and not is_paid:
            self.violations.append('the bank keeps the money of an unpaid order')
        if is_paid and not holds_money:
            self.violations.append('the bank has no money for a paid order')
