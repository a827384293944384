package journal

// carrierSQL derives the mainland carrier from the prefix of the phone number. The names are
// Alibaba Cloud's operator codes, and "broadnet" for China Broadnet. A reseller's prefix counts for
// its host network, and a ported number counts for its first carrier. Foreign, erased and
// unlisted numbers are "other".
const carrierSQL = `CASE
WHEN length(phone) <> 11 OR class = 'international' THEN 'other'
WHEN substr(phone, 1, 4) IN ('1349', '1700', '1701', '1702') THEN 'telecom'
WHEN substr(phone, 1, 4) IN ('1703', '1705', '1706') THEN 'mobile'
WHEN instr('134 135 136 137 138 139 147 148 150 151 152 157 158 159 165 172 178 182 183 184 187 188 195 197 198',
  substr(phone, 1, 3)) THEN 'mobile'
WHEN instr('130 131 132 145 146 155 156 166 167 170 171 175 176 185 186 196', substr(phone, 1, 3)) THEN 'unicom'
WHEN instr('133 149 153 162 173 177 180 181 189 190 191 193 199', substr(phone, 1, 3)) THEN 'telecom'
WHEN substr(phone, 1, 3) = '192' THEN 'broadnet'
ELSE 'other' END`
