# policy.yaml: who may send what, through which route, how fast. The example is a bank's: one account for one-time
# codes, one for account notices.
#
# The file seeds an empty system (policy.file of the node configuration). An unknown key, a repeated key or a value
# that cannot be is an error, with its line; `smppctl policy check FILE` finds all of them. Keys with a default
# may be left out. `smppctl policy apply FILE` puts a changed file into force.

# who may bind
accounts:
  # unique; 1 to 15 octets
  - system_id: bank-otp
    # argon2id, as `smppctl hash-password` prints it
    # (This one is the hash of a random text that nobody knows: put your own here.)
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A

    # bound sessions at a time, over all nodes; default 10
    binds: 4
    # messages per second; 0 = unlimited
    rate: 200
    # messages accepted at once above the rate; 0 = one second's worth
    burst: 400
    # messages accepted and not final; 0 = unlimited
    window: 20000
    # messages per day of UTC+8; 0 = unlimited
    daily_quota: 500000

    # who may bind as this account, and how
    bind:
      # transmitter, receiver, transceiver; empty = all
      types: [transmitter, receiver, transceiver]
      # addresses and networks (CIDR) it may bind from; empty = any
      # (Such as [10.20.0.0/16, "2001:db8:20::7"]. An owner can bind from these while others guess passwords from many
      # addresses: list them.)
      from: []
      # any (default), required, or certificate: with a client certificate that the node trusts
      tls: any
      # with tls certificate: names (DNS or CN) of which its certificate must have one; empty = any
      certificates: []

    # windows and timers of its sessions
    session:
      # unanswered requests before a session is not read any more; default 1000
      window: 1000
      # unanswered deliver_sm; default 100
      deliver_window: 100
      # silence after which we ask; 0 = the node's
      enquire_link: 0s
      # for deliver_sm and enquire_link; 0 = the node's
      response_timeout: 0s

    # when the text carries none
    sign_name: 速通银行
    # TemplateCodes it may use; empty = all
    templates: [SMS_271530001]
    # SignNames it may use; empty = all
    signatures: [速通银行]
    # TemplateCode with one variable that takes a text no template matches; empty = refuse
    fallback_template: ""
    # the fallback template also takes texts that resemble promotions and one-time codes
    fallback_any_text: false
    # the one route it goes by; empty = see routes
    route: ""
    # routes it goes by; empty = all but those with only_named
    routes: []
    # everything but the call of the API: nobody gets an SMS, and receipts say that it was delivered
    # (Its messages are charged to no route's qps and to no phone's windows but its own.)
    dry_run: false

    # sm_default_msg_id (1 to 254) to TemplateCode; empty = none
    default_msg_ids: {1: SMS_271530001}
    # optional parameters 0x1400 TemplateCode, 0x1401 its parameters (JSON), 0x1402 SignName; in receipts 0x1403, the API's code
    vendor_tlvs: false

    # what data_coding 0 means: gsm (default), ascii, latin1, utf8, gbk
    default_alphabet: gsm
    # of numbers without one; default "86"
    country_code: "86"
    # whether a destination with TON 1 has a country code: international (always), national (TON 1 is ignored);
    # empty = learnt from the account's numbers
    ton_1: ""
    # longest validity; 0 = the class's
    validity: 0s
    # do not erase texts when a message is final
    keep_texts: false
    # an incomplete long text fails this long after its last accepted part; 0 = 5m
    parts_timeout: 0s

    # when submit_sm_resp is written: stored (default), or submitted: after the API's answer
    ack: stored
    # with ack submitted: how long submit_sm_resp waits for that answer; default 5s
    ack_within: 5s
    # the same message again within this time gets the first one's message_id; 0 = off
    dedupe: 0s
    # what priority_flag 1 to 3 means: prefer (default): sent before messages that are not urgent; or ignore
    priority_flag: prefer
    # spelling: hex10 (default), hex8, dec10
    message_id: hex10
    # behind the header of a response with an error: usual (default), none, empty
    error_body: usual
    # binds below interface_version 0x34 get hex10 message_ids and sc_interface_version, and 0x00 counts as 0x34
    lax_version: false

    # What this account's delivery receipts look like. One of the two must be on.
    receipt:
      # Appendix B text in short_message; default true
      text: true
      # all optional parameters, receipted_message_id and message_state among them; default true
      tlvs: true
      # of a long message in parts: each (default), a receipt for each part that asked for one; or last, one with
      # the last part's id
      parts: each
      # of the dates in the text: an offset ("+05:30"), a name (UTC, Europe/Berlin) or Local, the node's; empty = UTC+8
      time_zone: ""
      # receipts take turns over all binds and nodes, instead of going to the bind that submitted
      any_bind: false

    # incoming messages (MO), which become deliver_sm
    incoming:
      # numbers whose incoming messages are its own; with a trailing * all that begin so; empty = only replies to its
      # messages
      # (Such as ["10690000", "106900001*"]. Where several fit, the longest one counts.)
      dest_codes: []
      # a text too long for one deliver_sm: parts (default), or payload: in message_payload
      long: parts
      # how long one waits for a receiver; default 72h
      keep: 72h
      # get no incoming message merely for having sent the last message to its phone; opt-outs still count
      ignore_replies: false
      # a text with one of €[]{}\^|~ comes as data_coding 0 with GSM's escape, not as UCS-2
      gsm_escape: false

    # who gets no more of what, by what they write
    opt_out:
      # heed the list of those who opted out, and what incoming messages say; default true
      enabled: true
      # incoming texts that opt out, in any case; default R, TD, T, 退订, STOP
      words: [R, TD, T, 退订, STOP]
      # incoming texts that opt in again; default START
      in: [START]
      # only a bare word counts, and no reply such as 回T退订, 拒收 or "Stop, thanks"
      exact: false
      # what is not sent to who opted out; default promotion
      classes: [promotion]

  # A core banking system that sends notices; what is left out has its default.
  - system_id: bank-notice
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$l03irRUYuOiF7v8JYLR2OQ$AQmzCp1UZBB3uRYWi9XO2SSEKcy/9qx5XigxvT2rj08
    rate: 500
    window: 100000
    daily_quota: 2000000
    sign_name: 速通银行
    templates: [SMS_271530002, SMS_271530003]
    default_alphabet: latin1

# SignNames without 【】
signatures:
  - 速通银行
  - 速通信用卡

# approved templates
templates:
  # TemplateCode
  - code: SMS_271530001
    # content with ${name}, without signature
    text: 您的验证码是${code}，5分钟内有效，请勿泄露给他人。
    # name of a class
    class: otp
    # by the variable's name; a variable without a rule has the defaults
    vars:
      code:
        # any (default), digits, alnum, number, time, phone, name, free, or an attribute of Alibaba Cloud
        #
        #   kind    takes                                        stands for the attributes
        #   any     all but emoji, 【】, web and IP addresses    others, address, user_nick, unit_name, email_address,
        #                                                        license_plate_number, pick_up_code
        #   digits  0 to 9                                       numberCaptcha, verifyTime
        #   alnum   ASCII letters and digits                     characterWithNumber2, other_number2, tracking_number, link_param
        #   number  digits and . , + -                           money
        #   time    a date or a time, in digits or Chinese       time
        #   phone   digits and + -; +86 138… is sent as 138…     phone_number2
        #   name    letters of any script, blanks and · . - '    name, which takes 2 to 5 Chinese characters: set min and max
        #   free    everything, unchecked                        none
        #
        # These general kinds may take values that the API refuses. Write the attribute of the approved template instead,
        # and such values are refused at the submit. An attribute has its own lengths; min and max can only narrow them.
        #
        #   numberCaptcha         4 to 6 digits
        #   characterWithNumber2  4 to 6 letters and digits
        #   verifyTime            1 or 2 digits
        #   money                 as number; whether the API takes thousands separators is not documented
        #   phone_number2         5 to 13 digits, with hyphens up to 15 characters; +86 138… is sent as 138…
        #   other_number2         up to 35 letters and digits, no hyphen
        #   tracking_number       8 to 16 digits, or a letter and 7 to 15 letters and digits
        #   pick_up_code          4 to 8 of digits, - and _
        #   link_param            up to 8 letters and digits
        #   email_address         an e-mail address of 7 to 30 characters
        #   unit_name             up to 20 Chinese characters and （）
        #   user_nick             as any, up to 20
        #   address               as any, up to 30
        #   license_plate_number  as any, up to 10
        #   others                as any; the API may also refuse phone numbers and contacts at QQ or WeChat
        kind: digits
        # characters; default 1
        min: 4
        # characters; default 35, and 1000 for free
        max: 6
    # count it in the class's per-phone windows; default true
    phone_limit: true
    # what it is sent to: mainland, international or any; empty = what its class is sent to
    numbers: ""

  - code: SMS_271530002
    text: 您尾号${card}的账户于${time}支出人民币${amount}元，余额${balance}元。
    class: notice
    vars:
      card: {kind: digits, min: 4, max: 4}
      time: {kind: time}
      amount: {kind: number}
      balance: {kind: number}

  - code: SMS_271530003
    text: 尊敬的${name}，您的${product}将于${date}到期，请及时办理。
    class: notice
    vars:
      name: {kind: name, max: 20}
      date: {kind: time}

# by name; the built-in four are there unless overridden
# These are the built-in four, with hours added for promotions. Change single keys, or add classes.
classes:
  # One-time codes: worthless when late, harmful when doubled.
  otp:
    # how long an unsent message is worth sending; default 24h
    validity: 5m
    # report or resend (default): what to do with an attempt that stays uncertain
    on_uncertain: report
    # how long it stays uncertain first; default 5m
    resend_after: 5m
    # per phone; empty = none
    phone_limits:
      # minute, hour or day
      - per: minute
        # messages
        limit: 1
      - {per: hour, limit: 5}
      - {per: day, limit: 10}
    # sent before messages of classes that are not urgent
    urgent: true
    # what is counted together: sign (default), or template (signature and template)
    phone_limit_by: sign
    # most messages of one call, 1 to 100; default 1
    # (More than one is for messages that may be late, or doubtful for the fault of another one: never for codes.)
    batch: 1
    # how long a message waits for others while such a call is under way; default 50ms
    batch_within: 50ms
    # the members of a refused batch always wait for resend_after; default false
    # (With false and on_uncertain: resend, they are sent again as soon as the API shows that they were not sent.)
    wait_after_refusal: false
    # when it may be sent, such as "08:00-20:00" (UTC+8); empty = always
    hours: ""
    # the wait for the next hours: extend (default) the validity by it, or count it
    # (Only the first such wait extends it, and never in an urgent class. An account's validity and the ESME's
    # validity_period are not extended. With count, the API's refusal of a promotion at night is final.)
    off_hours: extend
    # when a phone's limit or the hours outlast the validity: end (default) at once, or wait until it expires
    on_limit: end
    # what it is sent to: mainland (default; of the class international: international), international, or any
    # (A number that it is not sent to is refused with ESME_RINVDSTADR.)
    numbers: mainland
    # when no Alibaba Cloud account has template and signature: park (default): accepted, and waits; or refuse
    # (See sync. Refused with ESME_RINVDFTMSGID; what was accepted before waits in either case, while it is valid.)
    on_withdrawn: park
    # of one segment, in any currency; 0 = not counted
    cost: 0
  notice:
    validity: 24h
    on_uncertain: resend
    resend_after: 5m
    phone_limits: [{per: day, limit: 50}]
    phone_limit_by: template
    batch: 100
  promotion:
    # Alibaba Cloud takes promotions only in these hours. The built-in class has no hours, so keep this key.
    hours: "08:00-20:00"
    validity: 12h
    on_uncertain: resend
    resend_after: 5m
    phone_limits: [{per: day, limit: 50}]
    phone_limit_by: template
    batch: 100
  # To numbers outside the Chinese mainland.
  international:
    validity: 24h
    on_uncertain: resend
    resend_after: 5m
    phone_limits: []
    phone_limit_by: sign
    numbers: international

# ways out
# A message goes by a route of its account that has its template and signature: of those with the lowest priority that
# are well, shared by weight. A route that fails is left alone for a while, then tried with one message at a time.
routes:
  # unique; what accounts, metrics and logs call it
  - name: mainland
    # dysmsapi (default), or smpp: another message centre, to which it binds
    kind: dysmsapi
    # host[:port]; default dysmsapi.aliyuncs.com
    endpoint: dysmsapi.aliyuncs.com
    # HTTP instead of HTTPS: simulators only
    plain: false
    # name of an entry of the node config's credentials; default "default"
    credentials: default
    # calls per second, over the cluster; default 1000
    qps: 1000
    # calls at a time; default 64
    workers: 64
    # queries per second after messages without a report; default 20
    # (They are made two minutes after the message was sent, ten minutes, an hour, 6, 24 and 48 hours.)
    query_qps: 20
    # of one call; default 5s
    timeout: 5s
    # the Alibaba Cloud account it belongs to, by any name; empty = the name of its credentials
    # (The routes of an account rest together when it refuses different phones, as in arrears. A route that gets another
    # account or kind keeps its old name only at the cost of what is uncertain then: nobody can be asked about it.)
    account: ""
    # routes with the lowest one that are well are used; default 0
    priority: 0
    # share of the calls among routes of one priority; default 1
    weight: 1
    # TemplateCodes that its account has; empty = all
    templates: []
    # SignNames that its account has; empty = all
    signatures: []
    # used only by accounts that name it
    only_named: false
    # one refusal that blames the account stops all messages on the account's routes
    rest_at_once: false
    # for kind smpp: how it speaks
    smpp:
      # default false; its certificate must be of the endpoint's name
      tls: false
      # in its bind, up to 12 characters
      system_type: ""
      # how often it asks whether the other side is there; default 30s
      enquire_link: 30s
      # what data_coding 0 means there: gsm (default), ascii, latin1, utf8, gbk
      alphabet: gsm
      # a text too long for one submit_sm: parts (default), or payload: in message_payload
      long: parts
      # of all its messages; empty = as submitted
      source_addr: ""
      # as_is (default), or front: a text without one gets its message's in front, in 【】
      signature: as_is
      # how receipts spell the message_id of a submit_sm_resp: same (default), decimal: one that was hexadecimal in
      # decimal, or hex: the other way round
      receipt_ids: same
      # the parts of a long incoming text are forwarded without a mark such as "(1/2) "
      unmarked_parts: false

  # A second Alibaba Cloud account, used while nothing else is well.
  # - name: spare
  #   credentials: spare
  #   priority: 1
  #   templates: [SMS_271530001]

  # Another message centre, such as an operator's, used while nothing else is well. It is sent the texts as they are; what
  # stays uncertain there is reported as unknown and never sent again, because it cannot be asked. Its credentials have
  # source: smpp.
  # - name: operator
  #   kind: smpp
  #   endpoint: smsc.example.net:3550
  #   credentials: operator
  #   qps: 50
  #   workers: 10
  #   priority: 2
  #   smpp: {tls: true}

  # A simulator on this machine (bin/aliyunsim), for the accounts that name it.
  # - name: simulator
  #   endpoint: 127.0.0.1:18080
  #   plain: true
  #   credentials: simulator
  #   only_named: true

# most messages accepted to a prefix, of a template or of an account; empty = none
# What is over a cap is refused with ESME_RTHROTTLED. It counts for all that it is about, whoever submits it. Which template
# a long message in parts has is known only when it is joined: caps of a template do not count those.
caps:
  # unique; what metrics and logs call it
  - name: abroad
    # first digits of the numbers, country code included, such as "+86139"; empty = all numbers
    prefix: "+882"
    # TemplateCode; empty = all
    template: ""
    # system_id; empty = all together
    account: ""
    # minute, hour or day
    per: day
    # messages; parts of long messages count one each
    limit: 100
  - {name: codes, template: SMS_271530001, account: bank-otp, per: hour, limit: 100000}

# templates and signatures as the Alibaba Cloud accounts have them
# What an account does not have, or what was withdrawn or rejected there, is not sent by its routes. It needs the permission
# to list templates and signatures; without it, or when the lists are a day old, everything counts as there.
sync:
  # how often they are asked for; 0 = never; default 10m
  every: 10m

# refuse traditional Chinese characters in variables; it is not known which of them the API refuses
# (Rare characters of names may look like traditional ones.)
refuse_traditional: false

# message queues that reports and incoming messages are read from; empty = they are pushed
# Only the node that leads reads them. Reports may be pushed and read: the second of two does nothing.
queues:
  # unique; what metrics and logs call it
  - name: mainland
    # name of an entry of the node config's credentials; default "default"
    credentials: default
    # name of the queue of delivery reports (SmsReport), as the console shows it; empty = none
    reports: Alicom-Queue-1234567890123456-SmsReport
    # name of the queue of incoming messages (SmsUp); empty = none
    incoming: Alicom-Queue-1234567890123456-SmsUp
    # host[:port] of the message service; default 1943695596114318.mns.cn-hangzhou.aliyuncs.com
    endpoint: 1943695596114318.mns.cn-hangzhou.aliyuncs.com
    # host[:port] that gives keys for the queues; default dybaseapi.aliyuncs.com
    token_endpoint: dybaseapi.aliyuncs.com
    # HTTP instead of HTTPS: simulators only
    plain: false
    # requests that wait at each queue; default 8
    receivers: 8

# a password lockout refuses binds at once, also right passwords that are new at the address
strict_lockout: false

# from when on each day (UTC+8) the day before is compared with the Alibaba Cloud accounts' own counts; empty = never
# It needs the permission for QuerySendStatistics. A difference is a metric and a log line; `smppctl reconcile` shows it.
reconcile: "10:00"

# what codes of the API mean, by code (isp. with its point: all that begin so); empty = what `smppctl outcomes` prints
# Retry, throttle, account and phone are for what was surely not sent: it is tried again after a while, with the route
# slowed down, by another account if possible, in the phone's next hour. Permanent ends the message, uncertain asks
# the API whether it was sent. Codes that share an err share the status of the first.
outcomes:
  isv.SMS_SIGNATURE_SCENE_ILLEGAL:
    # retry, throttle, permanent, account, phone or uncertain; empty = as built in
    class: permanent
    # of a submit_sm_resp that waits for the API's answer, such as ESME_RSUBMITFAIL; empty = as built in
    status: ESME_RSUBMITFAIL
    # of the receipt: REJECTD, UNDELIV, EXPIRED, UNKNOWN or DELETED; empty = as built in
    stat: REJECTD
    # of the receipt, 3 letters or digits; empty = as built in
    err: "052"
