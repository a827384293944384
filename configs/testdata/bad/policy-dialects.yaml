# want: dialects[0].like: "smsbox" is not known; allowed: alertmanager, jasmin, kannel
# want: dialects[1].path: is missing or not a path
# want: dialects[1].account: "a" is not an account that lists this dialect
# want: dialects[1].fields: "p" has two meanings
# want: dialects[2].path: belongs to the HTTP API
# want: dialects[2].charset: "latin1" is not known
# want: dialects[2].answer.type: "json" is not a Content-Type
# want: dialects[2].answer.ok: has an unknown variable
# want: dialects[2].answer.status: 500 is out of range
# want: dialects[4].name: "d" is already in the list
# want: dialects[4].path: "/send" is already in the list
# want: accounts[0].dialects[0]: "z" is not a dialect of this policy
# want: accounts[0].dialects: needs HTTP
dialects:
  - {name: a, like: smsbox}
  - {name: b, path: "/x?action=send", account: a, fields: {password: p, content: p}}
  - {name: c, path: /api/sms/send, charset: latin1, answer: {type: json, ok: "${phone}", status: 500}}
  - {name: d, like: jasmin}
  - {name: d, path: /send}
routes: [{name: main}]
accounts:
  - system_id: a
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A
    dialects: [z]
    bind: {types: [transmitter]}
