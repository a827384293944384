// An ESME that uses npm's smpp, and responds to a deliver_sm only if it is a receipt. It submits the job's first
// message after the bind, and the second when a reply comes again. It ends after both receipts. See replies.go.
'use strict';

const smpp = require('smpp');
const job = JSON.parse(require('fs').readFileSync(0, 'utf8'));

const receiptClass = 4;
const replies = new Set();
let submits = 0;
let receipts = 0;

function say(event) {
	process.stdout.write(JSON.stringify(event) + '\n');
}

function fail(err) {
	console.error(String((err && err.message) || err));
	process.exit(1);
}

function check(pdu) {
	if (pdu.command_status !== 0) {
		fail(pdu.command + ' has the status ' + pdu.command_status);
	}
}

function submit() {
	const m = job.messages[submits++];
	session.submit_sm({ source_addr: job.source, destination_addr: m.to, registered_delivery: 1, short_message: m.text }, (resp) => {
		check(resp);
		say({ event: 'resp', name: m.name, id: resp.message_id });
	});
}

function receipt(pdu) {
	session.send(pdu.response());
	say({ event: 'receipt' });
	receipts++;
	if (receipts === job.messages.length) {
		session.unbind(() => process.exit(0));
	}
}

function reply(pdu) {
	const text = pdu.short_message.message;
	say({ event: 'reply', source: pdu.source_addr, dest: pdu.destination_addr, text: text });
	if (replies.has(text) && submits === 1) {
		submit();
	}
	replies.add(text);
}

const session = smpp.connect({ host: job.host, port: job.port, auto_enquire_link_period: 10000 }, () => {
	session.bind_transceiver({ system_id: job.system_id, password: job.password }, (resp) => {
		check(resp);
		submit();
	});
});
session.on('error', fail);
session.on('close', () => fail('the session ended'));
session.on('deliver_sm', (pdu) => (pdu.esm_class === receiptClass ? receipt(pdu) : reply(pdu)));
