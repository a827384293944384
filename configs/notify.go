package configs

// Notify names the chat group that hears of serious problems.
type Notify struct {
	// private file with the URL of a DingTalk, WeCom or Feishu group bot; a second line may hold the bot's
	// secret; relative to this file, or $CREDENTIALS_DIRECTORY/name under systemd; set it on all nodes; empty = no
	// notifications
	URLFile  string `yaml:"url_file"`
	Language string `yaml:"language"` // notification language: zh (default), en
	// time in UTC+8, such as "09:00", of a daily summary of yesterday's statistics and open problems; empty = none
	DailyAt string `yaml:"daily_at"`
}

func (n Notify) check(c *checker) {
	if n.Language != "" && n.Language != "zh" && n.Language != "en" {
		c.addf("notify.language", "%q is unknown; allowed: zh, en", n.Language)
	}
	if _, err := ParseTimeOfDay(n.DailyAt); err != nil {
		c.addf("notify.daily_at", "%v", err)
	}
	if n.DailyAt != "" && n.URLFile == "" {
		c.addf("notify.daily_at", "needs notify.url_file")
	}
}
