package textgen

const capitals = "ABCDEFGHJKLMNPQRSTUVWXYZ"

// These generators are building blocks for the variable values below.
var (
	surname  = ranked("王|李|张|刘|陈|杨|黄|赵|吴|周|徐|孙|马|朱|胡|郭|何|高|林|罗|郑|梁|谢|宋|唐|许|韩|冯|邓|曹|彭|曾|肖|田|董|袁|潘|于|蒋|蔡|欧阳|司马")
	given    = chars(1, "伟芳娜敏静丽强磊军洋勇艳杰娟涛明超秀霞平刚桂英华玉萍红玲文建国志海晓宇浩欣怡梓涵子轩雨婷俊峰思佳成安")
	fullName = compose("__", surname, either(given, compose("__", given, given), compose("__", given, given)))
	city     = ranked("北京|上海|广州|深圳|杭州|成都|南京|武汉|西安|重庆|苏州|天津|长沙|郑州|青岛|合肥|厦门|昆明|石家庄|哈尔滨|乌鲁木齐")
	district = oneOf("朝阳|海淀|浦东|徐汇|天河|南山|西湖|滨江|武侯|鼓楼|洪山|雁塔|江北|高新|和平|岳麓|金水|经济开发")
	street   = compose("__", oneOf("人民|中山|解放|建设|文化|长江|学院|科技|迎宾|新华|青年|友谊|复兴|望江|银杏|世纪|环城|光明|幸福|白石桥"), ranked("路|街|大道|东路|西路|南路|北路|巷"))
	estate   = compose("__", oneOf("阳光|翠湖|锦绣|金桂|碧水|春晓|紫竹|枫林|梧桐|东方|康乐|星河|香樟|白鹭洲"), ranked("小区|花园|家园|公寓|苑|新村|名邸"))
	mall     = compose("__", oneOf("时代|环球|星光|天虹|汇金|中央|悦来|新天地|金茂|云顶"), oneOf("广场|中心|大厦|购物中心"))
	brand    = ranked("好邻居|老街坊|鲜丰|小满茶|川味轩|麦香园|优选生活|一品粥铺|蓝鲸|云记|七里香|洁美|悦己|阿福|Momo")
	door     = compose("_0_", between(1, 28), between(1, 9))
)

// chatter generates casual texts that follow no template.
var chatter = either(sentence, sentence, sentence, sentence, compose("_，_", sentence, sentence),
	compose("_，_", fullName, sentence), compose("__", sentence, oneOf("。|！|？")), ranked("test|????|测试|123|hello|ok"))

var sentence = compose("____",
	oneOf("我|你|我们|老板|小王|妈妈|客户|师傅|经理|大家|他们|老李|孩子|同事|张姐|司机"),
	oneOf("||今天|明天|晚上|下午|周末|马上|已经|刚才|还没|待会儿|可能|下周一"),
	oneOf("开会|吃饭|回家|出差|加班|到公司|打电话|发邮件|去机场|取快递|看合同|请假|过来|买菜|交报告|修电脑|接人|对账|带钥匙|改方案"),
	oneOf("||了|吗|吧|呢|啊|没有"))

// forms maps each variable name to the generator of its values.
var forms = map[string]form{
	"code":     digits(6),
	"pin":      digits(4),
	"card":     digits(4),
	"order":    digits(12),
	"letters":  chars(6, capitals+"0123456789"),
	"link":     chars(8, capitals+"abcdefghijklmnopqrstuvwxyz"),
	"orderno":  compose("DD20261218_", digits(6)),
	"tracking": compose("__", oneOf("SF|YT|"), digits(13)),
	"caseno":   compose("2026-_", padded(5, 20000)),
	"account":  compose("kd_", digits(8)),

	"amount":      compose("_._", magnitude(1, 4), digits(2)),
	"balance":     compose("_._", magnitude(1, 6), digits(2)),
	"sum":         compose("_._", grouped(magnitude(3, 6)), digits(2)),
	"money":       magnitude(1, 3),
	"points":      magnitude(2, 4),
	"count":       either(between(1, 2), between(1, 2), ranked("1|2|3|4|5"), between(1, 30)),
	"percent":     between(5, 100),
	"discount":    between(3, 9),
	"temperature": between(-25, 15),

	"date":     instant("2006-01-02"),
	"datetime": instant("2006-01-02 15:04"),
	"day":      instant("1月2日"),
	"moment":   instant("1月2日15:04"),
	"time":     instant("15:04"),
	"month":    instant("1月"),
	"period":   either(oneOf("上午|下午|晚上"), compose("_点至_点", between(8, 11), between(12, 18))),

	"name":   fullName,
	"doctor": fullName,
	"person": compose("__", surname, oneOf("先生|女士")),
	"masked": compose("*_", given),
	"nick": either(compose("__", oneOf("快乐的|爱吃鱼的|小|追风|一只|懒懒|深夜|阿"), oneOf("猫|兔子|少年|橙子|星星|土豆|旅人|团子")),
		compose("小_", given), compose("__", oneOf("Amy|Leo|momo|Sunny|Kevin|Coco|用户"), either(oneOf("| Li| Wang|酱| 妈妈"), digits(4)))),

	"address": either(compose("_区__号", district, street, between(1, 999)), compose("__栋_单元_", estate, between(1, 30), between(1, 6), door),
		compose("_市_区_", city, district, street), compose("__座_楼前台", mall, chars(1, "ABCD"), between(1, 30)), compose("__", street, estate)),
	"place": either(compose("__", estate, oneOf("东门|南门|西门|北门|物业|驿站")), compose("__号_", street, between(1, 300), oneOf("驿站|便利店|代收点")),
		compose("_（_号门）", mall, between(1, 6)), compose("__号楼", estate, between(1, 30))),
	"room": either(compose("_号楼_", between(1, 20), door), compose("_座_室", chars(1, "ABCD"), door), compose("_栋_单元", between(1, 30), between(1, 6)),
		compose("第_会议室", chars(1, "一二三四五")), oneOf("报告厅|多功能厅|阶梯教室|综合楼大厅")),
	"branch":   either(compose("_支行", street), compose("__支行", city, district), compose("_分行营业部", city)),
	"hotel":    either(compose("___", city, oneOf("云栖|锦程|君悦来|海景|国际"), oneOf("酒店|大酒店|宾馆")), compose("_酒店（_店）", oneOf("安居|青柠|雅舍|悦途"), street)),
	"shop":     either(compose("_（_店）", brand, street), compose("__店", brand, mall), compose("_(_店)", brand, district), compose("_旗舰店", brand)),
	"station":  compose("__站", city, ranked("|南|东|西|北")),
	"parking":  either(compose("_停车场", mall), compose("_地下车库", estate), compose("_机场P_停车场", city, between(1, 6))),
	"hospital": either(compose("_市第_人民医院", city, chars(1, "一二三六九")), compose("_区_", district, oneOf("中医院|中心医院|妇幼保健院")), compose("_大学附属医院（_院区）", city, district)),
	"road":     either(street, compose("_与_交叉口", street, street), compose("__号附近", street, between(1, 500)), compose("_区_", district, street)),

	"merchant":    ranked("好邻居超市|云购商城|快点外卖|城际出行|中原石化加油站|星光咖啡|铁路售票|益康大药房|优衣坊|麦香园面包|QuickMart|24小时便利店|海味火锅|时代影城|市自来水公司|鲜丰水果|悦读书店|蓝鲸数码专营店|网上支付-云购|东方航旅|老街坊餐饮管理有限公司|宜居家具|乐动健身|星河百货（中山路店）|高速ETC|小满茶|童趣母婴|明视眼镜|宠爱宠物医院|花间集"),
	"product":     ranked("无线蓝牙耳机|纯棉T恤|保温杯|洗衣液3kg装|东北大米5kg|儿童绘本套装|电动牙刷|运动鞋|抽纸24包|智能手表|空气炸锅|USB-C充电线|羽绒服|纯牛奶250ml|机械键盘|床上四件套|坚果礼盒|55英寸电视|双肩包|护眼台灯|Nova Pad 11|婴儿纸尿裤（L码）|不粘锅|挂耳咖啡|雨伞"),
	"bankproduct": ranked("信用卡|账单分期|临时额度调整|借记卡换卡|大额存单|ETC业务|存款证明|个人养老金账户|外币兑换"),
	"fund":        ranked("稳健增利债券A|沪深300指数|现金宝货币|成长精选混合|中证500ETF联接C|医疗健康股票|新能源主题混合|安心90天滚动持有|全球配置（QDII）"),
	"course":      ranked("高等数学|少儿英语|Python入门|硬笔书法|初级会计实务|钢琴基础班|雅思口语|创意美术|初二物理提高班|围棋|公文写作|游泳（第3期）"),
	"book":        ranked("红楼梦|三体|活着|平凡的世界|百年孤独|围城|西游记|算法导论|万历十五年|小王子|乡土中国|时间简史|1984|C程序设计语言|边城|史记|唐诗三百首|经济学原理（第8版）"),
	"reason":      ranked("天气原因|设备检修|交通管制|暴雨|线路改造|大雾|流量控制|道路施工|台风影响|系统升级|突发故障"),
	"topic":       ranked("部门周会|项目评审会|季度经营分析会|需求讨论|安全生产例会|Q4预算会议|新员工座谈会|2027年度规划|供应商沟通会|上线复盘"),
	"document":    ranked("身份证复印件|户口簿|居住证明|营业执照副本|近期免冠照片|劳动合同|授权委托书|学历证书|近6个月社保记录"),
	"service":     ranked("nginx|mysql|redis|order-api|kafka|payment-gateway|elasticsearch|user_center|tomcat8|订单中心"),
	"affair":      ranked("居住证|营业执照变更|社保转移|护照换发|不动产登记|公积金提取|生育津贴申领|食品经营许可证"),
	"channel":     ranked("账户余额|银行卡|支付宝|云闪付|企业账户|数字人民币钱包"),
	"class":       either(compose("_年级_班", chars(1, "一二三四五六"), between(1, 9)), compose("__（_）班", oneOf("初|高"), chars(1, "一二三"), between(1, 15))),
	"dept":        ranked("内科|儿科|口腔科|妇产科|骨科|眼科|皮肤科|心血管内科|耳鼻喉科|神经外科|发热门诊"),
	"exam":        ranked("期末考试|期中考试|英语四级|计算机二级|普通话水平测试|第2次月考|研究生入学考试"),
	"exhibition":  ranked("省博物馆|科技馆|市美术馆|自然博物馆|国际车展|青铜器特展|2026动漫博览会|海洋世界"),
	"express":     ranked("顺丰|中通快递|圆通速递|韵达|申通快递|EMS|京东物流|极兔"),
	"flow":        ranked("费用报销|请假申请|采购申请|合同审批|出差申请|用印申请|VPN权限开通|固定资产领用"),
	"job":         ranked("销售经理|Java开发工程师|会计|产品经理|客服专员|行政助理|UI设计师|仓库管理员|数据分析师（实习）"),
	"metric":      ranked("CPU使用率|内存使用率|磁盘使用率|带宽占用|连接池占用率|IO等待|丢包率"),
	"vaccine":     ranked("流感|乙肝|百白破|麻腮风|HPV|水痘|脊灰|13价肺炎|带状疱疹"),

	"phone":   compose("1__", oneOf("30|35|36|38|39|50|58|77|86|89|99"), digits(8)),
	"hotline": compose("400-_-_", digits(3), digits(4)),
	"plate":   compose("___", chars(1, "京沪粤浙苏川鲁豫鄂湘"), chars(1, "ABCDEF"), chars(5, capitals+"012345678901234567890123456789")),
	"train":   compose("__", ranked("G|D|K|C|Z|T"), magnitude(2, 4)),
	"flight":  compose("__", oneOf("CA|MU|CZ|HU|ZH|3U|9C"), between(1000, 9999)),
	"seat":    compose("_车__号", padded(2, 16), padded(2, 20), chars(1, "ABCDF")),
	"gate":    compose("__", oneOf("A|B|C|"), between(1, 68)),
	"pickup":  compose("_-_-_", between(1, 20), between(1, 9), between(1000, 9999)),
	"host":    compose("_-_-_", oneOf("db|web|app|cache|mq|gateway"), ranked("prod|test|staging"), padded(2, 40)),
	"domain":  compose("__._", oneOf("yunqi|lanjing|xinghe|hao|my-|fast|jinxiu"), oneOf("shop|tech|168|net|edu|cloud"), ranked("com|cn|com.cn|net")),
}
