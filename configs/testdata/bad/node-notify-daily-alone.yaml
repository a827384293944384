# want: notify.daily_at: needs notify.url_file
notify: {daily_at: "09:00"}
