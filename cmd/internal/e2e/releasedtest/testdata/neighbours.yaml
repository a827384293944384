# The policy of the scenes in which features meet, without its accounts. Release 1e6acb86 must be able to read it.
signatures: [速通银行]
# The simulator approves a template for abroad if its code ends like those below.
templates:
  - {code: SMS_CODE, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。"}
  - {code: SMS_ORDER, class: notice, text: "尊敬的${name}，您的订单${order}已发货，请注意查收。"}
  - {code: SMS_FETCH, class: notice, text: "您的快递已到${place}，请及时领取。"}
  - {code: SMS_PASSWORD, class: notice, text: "您的初始密码为${pwd}，请在登录页面输入。"}
  - {code: SMS_TRADE, class: notice, text: "您的交易码为${value}，3分钟内有效，请勿告知他人。"}
  - {code: SMS_COUPON, class: promotion, text: "您有一张${amount}元优惠券，快来使用吧！拒收请回复R"}
  - {code: SMS_ANY, class: notice, text: "${content}", vars: {content: {kind: free, max: 1000}}}

  - {code: SMS_CODE_ABROAD, class: otp, numbers: international, text: "Your verification code is ${code}."}
  - {code: SMS_PARCEL_ABROAD, class: international, text: "Your parcel ${parcel} has arrived."}
  - {code: SMS_SALE_ABROAD, class: promotion, numbers: international, text: "All ${goods} are 30% off this week."}
  - {code: SMS_ANY_ABROAD, class: notice, numbers: international, text: "${content}", vars: {content: {kind: free, max: 1000}}}
  # The simulator takes a number in California for a mainland number.
  - {code: SMS_US, class: notice, numbers: international, text: "Your ride ${car} is here."}
# The tests wait for resend_after. That of notices is longer than the search for a refused batch.
classes:
  otp: {validity: 20m, on_uncertain: resend, resend_after: 3s}
  notice: {resend_after: 15s}
  promotion: {batch: 1, on_uncertain: report, resend_after: 3s}
routes:
  - {name: main, endpoint: "SIMULATOR", plain: true, timeout: 1m, workers: 8}
reconcile: ""
