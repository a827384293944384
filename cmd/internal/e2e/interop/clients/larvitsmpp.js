// An ESME that uses npm's larvitsmpp. It reads a job and writes events as npm_smpp.js does. The library binds
// with interface_version 0, and refuses a receipt without receipted_message_id and message_state.
'use strict';

const smpp = require('larvitsmpp');
const job = JSON.parse(require('fs').readFileSync(0, 'utf8'));
const errors = require('larvitsmpp/lib/defs').errors;

// The library's own log would write to standard output.
const quiet = () => {};
const log = { error: console.error, warn: console.error, info: console.error, verbose: quiet, debug: quiet, silly: quiet };

const accepted = []; // message_ids
const receipted = new Set();
let unanswered = job.messages.length;
let ending = false;

function say(event) {
	process.stdout.write(JSON.stringify(event) + '\n');
}

function fail(err) {
	console.error(String(err));
	process.exit(1);
}

smpp.client({ host: job.host, port: job.port, username: job.system_id, password: job.password, enqLinkTiming: 100, log }, (err, session) => {
	if (err) {
		fail(err);
	}
	say({ event: 'bind', status: 0 });
	const unbindWhenDone = () => {
		if (!ending && unanswered === 0 && accepted.every((id) => receipted.has(id))) {
			ending = true;
			setImmediate(() => session.unbind()); // The library answers a receipt after the event.
		}
	};
	session.on('close', () => ending || fail('the session ended'));
	session.on('dlr', (dlr, pdu) => {
		say({
			event: 'receipt', esm_class: pdu.params.esm_class, source: pdu.params.source_addr, dest: pdu.params.destination_addr,
			text: pdu.params.short_message, tlv_id: dlr.smsId, tlv_state: dlr.statusId,
		});
		receipted.add(dlr.smsId);
		unbindWhenDone();
	});
	for (const m of job.messages) {
		session.sendSms({ from: job.source, to: m.to, message: m.text, flash: m.form === 'flash', dlr: true }, (err, ids, resps) => {
			if (err) {
				fail(err);
			}
			resps.forEach((resp, i) => {
				const status = errors[resp.cmdStatus];
				say({ event: 'resp', name: m.name, status, id: ids[i] });
				if (status === 0) {
					accepted.push(ids[i]);
				}
			});
			unanswered--;
			unbindWhenDone();
		});
	}
});
