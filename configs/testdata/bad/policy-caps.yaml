# want: caps[0].name: "" is not a name
# want: caps[0].per: "" is not known; allowed: minute, hour, day
# want: caps[0].limit: 0 is out of range; allowed: 1 to 1000000000
# want: caps[1].prefix: "0044" is not a prefix; allowed: up to 11 digits that begin with the country code
# want: caps[1].template: "SMS_9" is not a template of this policy
# want: caps[1].account: "nobody" is not an account of this policy
# want: caps[2].name: "x" is already a cap
# want: caps[2].prefix: "+861390000000" is not a prefix
# want: routes[0].name: "dry-run" is reserved for accounts with dry_run
# want: routes[1].name: "other" is reserved
caps:
  - {}
  - {name: x, prefix: "0044", template: SMS_9, account: nobody, per: day, limit: 1}
  - {name: x, prefix: "+861390000000", per: hour, limit: 1}
routes:
  - name: dry-run
  - name: other
