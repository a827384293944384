# want: accounts[0].ack: "api" is not known; allowed: stored, submitted
# want: accounts[0].ack_within: 1m1s is out of range; allowed: 1s to 1m
# want: accounts[0].dedupe: 48h is out of range; allowed: 0s (off), or 1s to 24h
# want: accounts[0].priority_flag: "yes" is not known; allowed: prefer, ignore
# want: accounts[0].message_id: "uuid" is not known; allowed: hex10, hex8, dec10
# want: accounts[0].error_body: "nul" is not known; allowed: usual, none, empty
# want: accounts[0].receipt.id: "hex" is not known; allowed: same, decimal
# want: accounts[0].receipt.parts: "first" is not known; allowed: each, last
# want: accounts[0].receipt.time_zone: "Asia/Peking" is not known; want an offset such as +08:00, a name such as Asia/Shanghai, or Local
# want: accounts[1].receipt.id: converts a hexadecimal message_id, but dec10 is already decimal; remove one of the two keys
accounts:
  - system_id: bank
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A
    ack: api
    ack_within: 61s
    dedupe: 48h
    priority_flag: "yes"
    message_id: uuid
    error_body: nul
    receipt: {id: hex, parts: first, time_zone: Asia/Peking}
  - system_id: shop
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A
    message_id: dec10
    receipt: {id: decimal}
routes:
  - name: main
