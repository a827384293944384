# The policy of TestBehaviour, without its accounts. Release 1e6acb86 must be able to read it.
signatures: [速通银行, 速通商城]
templates:
  - {code: SMS_CODE, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。", vars: {code: {kind: numberCaptcha}}}
  - {code: SMS_CODEEN, class: otp, text: "Your verification code is ${code}.", vars: {code: {kind: alnum, min: 4, max: 8}}}
  - {code: SMS_ORDER, class: notice, text: "尊敬的${name}，您的订单${order}已发货，请注意查收。", vars: {name: {kind: name, max: 20}}}
  - {code: SMS_PARCEL, class: notice, text: "您的快递已到${place}。"}
  - {code: SMS_FETCH, class: notice, text: "您的快递已到${place}，请及时领取。"}
  - code: SMS_MONEY
    class: notice
    text: 您尾号${card}的账户于${time}支出${amount}元。
    vars: {card: {kind: digits, min: 4, max: 4}, time: {kind: time}, amount: {kind: decimal}}
  - {code: SMS_TICKET, class: notice, text: "您的工单【${ticket}】已受理（${team}），电话${phone}", vars: {phone: {kind: phone}}}
  - {code: SMS_LINK, class: notice, text: "账单已出，请访问 https://example.com/${path} 查看。", vars: {path: {kind: link_param}}}
  - {code: SMS_LOGIN, class: notice, text: "Login ${user}, fee ${fee}"}
  - {code: SMS_EXPIRY, class: notice, text: "您的会员将于${date}到期，退订回T"}
  - {code: SMS_COUPON, class: promotion, text: "您有一张${amount}元优惠券，快来使用吧！拒收请回复R", vars: {amount: {kind: number}}}
  - {code: SMS_SALE, class: promotion, text: "会员日全场${discount}折，退订请回复${word}"}
  - {code: SMS_ABROAD, class: international, text: "Your parcel ${parcel} has arrived."}
  # The simulator takes a number in California for a mainland number, so this template is of no foreign class.
  - {code: SMS_US, class: notice, numbers: international, text: "Your ride ${car} is here."}
  - {code: SMS_ANY, class: notice, text: "${content}", vars: {content: {kind: free, max: 1000}}}
# The provider's refusal of one message would affect the others of its batch. Promotions keep their batches.
classes:
  notice: {batch: 1}
  otp: {validity: 20m}
routes:
  - {name: main, endpoint: "SIMULATOR", plain: true, timeout: 1m, workers: 8}
reconcile: ""
