"""An ESME made of python-smpplib, bound as a transceiver.

It reads a job from standard input (see texts.go) and writes one JSON event a line (see event.go).
It keeps the library's defaults, with which an unknown optional parameter raises an exception.
"""

import json
import sys
from typing import TypedDict

from smpplib.client import Client
from smpplib.command import DeliverSM, SubmitSMResp
from smpplib.exceptions import PDUError
from smpplib.gsm import make_parts
from smpplib.smpp import make_pdu

DATA_CODINGS = {"auto": 0, "gsm": 0, "latin1": 3, "ucs2": 8}
FLASH = 0x10


class Message(TypedDict):
    name: str
    to: str
    text: str
    coding: str
    form: str


class Job(TypedDict):
    host: str
    port: int
    system_id: str
    password: str
    source: str
    messages: list[Message]


def emit(event: str, **fields: object) -> None:
    print(json.dumps({"event": event, **fields}), flush=True)


def text(octets: bytes | None) -> str:
    return (octets or b"").decode("latin-1")


def bodies(message: Message) -> list[dict[str, int | bytes]]:
    """Return the fields that carry the text, for each submit_sm of the message."""
    if message["form"] == "payload":
        return [{"data_coding": DATA_CODINGS["ucs2"], "message_payload": message["text"].encode("utf-16-be")}]
    parts, coding, esm_class = make_parts(message["text"], DATA_CODINGS[message["coding"]])
    if message["form"] == "flash":
        coding |= FLASH
    return [{"data_coding": coding, "esm_class": esm_class, "short_message": part} for part in parts]


class Session:
    def __init__(self, job: Job) -> None:
        self.job = job
        self.unanswered: dict[int, str] = {}  # names of messages by sequence_number
        self.waiting: set[str] = set()  # message_ids without a receipt
        self.client = Client(job["host"], job["port"], timeout=30)
        self.client.set_message_sent_handler(self.on_response)
        self.client.set_message_received_handler(self.on_receipt)
        self.client.set_error_pdu_handler(lambda pdu: None)  # on_response reports the status
        self.client.connect()

    def bind(self, password: str) -> int:
        """Return the command_status of the bind."""
        try:
            self.client.bind_transceiver(system_id=self.job["system_id"], password=password)
        except PDUError as refusal:
            return int(refusal.args[1])
        return 0

    def submit(self, message: Message) -> None:
        for body in bodies(message):
            pdu = self.client.send_message(
                source_addr=self.job["source"], destination_addr=message["to"], registered_delivery=1, **body
            )
            self.unanswered[pdu.sequence] = message["name"]

    def on_response(self, pdu: SubmitSMResp) -> None:
        emit("resp", name=self.unanswered.pop(pdu.sequence), status=pdu.status, id=text(pdu.message_id))
        if pdu.status == 0:
            self.waiting.add(text(pdu.message_id))

    def on_receipt(self, pdu: DeliverSM) -> None:
        message_id = text(pdu.receipted_message_id)
        self.waiting.discard(message_id)
        emit(
            "receipt",
            esm_class=pdu.esm_class,
            source=text(pdu.source_addr),
            dest=text(pdu.destination_addr),
            text=text(pdu.short_message),
            tlv_id=message_id,
            tlv_state=pdu.message_state,
        )


def main() -> None:
    job: Job = json.load(sys.stdin.buffer)
    refused = Session(job)
    emit("refused_bind", status=refused.bind("wrong"))
    refused.client.disconnect()

    session = Session(job)
    emit("bind", status=session.bind(job["password"]))
    session.client.send_pdu(make_pdu("enquire_link", client=session.client))
    for message in job["messages"]:
        session.submit(message)
    while session.unanswered or session.waiting:
        session.client.read_once()
    session.client.unbind()
    session.client.disconnect()


if __name__ == "__main__":
    main()
