# want: notify.daily_at: "9 am" is not a time of day
notify: {url_file: robot, daily_at: 9 am}
