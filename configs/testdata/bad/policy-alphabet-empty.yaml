# want: accounts[0].default_alphabet: "" is not known; allowed: gsm, ascii, latin1, utf8, gbk
accounts:
  - system_id: bank
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A
    default_alphabet: ""
routes:
  - name: main
