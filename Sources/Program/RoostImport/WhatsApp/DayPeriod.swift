/// The time of day that a word such as "pm" names. The lists below have such words for 90 languages from Unicode's
/// CLDR, in lower case and without spaces and dots.
enum DayPeriod {
    case morning, afternoon, noon, night

    static let byWord = Dictionary(
        [(aroundNoon, noon), (atNight, night), (beforeNoon, morning), (afterNoon, afternoon)].flatMap { words, period in
            words.unicodeScalars.split { $0 == " " || $0 == "\n" }.map { (String($0), period) }
        }, uniquingKeysWith: { first, _ in first })

    /// Words that may stand beside a 24-hour time and name no time of day: "at", "o'clock", and words for days, years
    /// and eras.
    static let neutral: Set<String> = [
        "klo", "kl", "à", "às", "a", "las", "um", "uhr", "om", "alle", "ore", "at", "h", "s", "u", "hod", "hodź", "ч",
        "г", "р", "ж", "в", "о", "น", "เวลา", "lúc", "pukul", "saat", "日", "일", "be", "ap", "ah", "ش", "ه", "هـ",
        "ساعت", "r", "ad",
    ]

    func hour(_ written: Int) -> Int {
        let hour = written % 12
        return switch self {
        case _ where written > 12: written
        case .morning: hour
        case .afternoon: hour + 12
        case .noon: hour < 7 ? hour + 12 : hour
        case .night: hour < 7 ? hour : hour + 12
        }
    }

    private static let beforeNoon = """
        mañana prijepodne
        a am ap damadrugada damanhã de delamadrugada delamañana dimattina dinotte dop dumat fh fm gh
        inthemorning madrugada manhã mat matin mor morgens nachts pagi pd pg priekšp priešpiet rn sa sf sáng
        to vm vorm wd öö πμ дп претпл тң үө بامداد ص صباحًا صبح فجرًا
        فيالمساء قبلازظهر قظ ليلاً منتصفالليل نیمهشب پیشازظهر प
        पहाट पूर्वाह्न बिहान स सकाळ सुबह
        পূৰ্বাহ্ন ভোর সকাল ਸਵੇਰੇ સવારે அதிகாலை
        கா காலை ఉదయం ಬೆಳಗ್ಗೆ പുലർച്ചെ രാവിലെ උ
        උදේ පා පාන්දර පෙව මැ මැදියමටපසු เช้า
        ในตอนเช้า ກ່ອນທ່ຽງ နံနက် ጥዋት 上午 凌晨 午前
        早上 朝 清晨 아침 오전
        aamulla aamup aamupäivällä alfajiri asubuhi aðmorgni aðnóttu damañá dienag dieoggend dimineața dopol
        dopoldan dopoledne dopoludnia délelőtt ekuseni emëngjesit enatës entathakusa eparadites ertalab form
        gecə goizald goizaldeko goizeko hajnal hommikul madalingaraw matinada matí morg naktis natt ngumaga
        norīta omformiddagen ommorgenen omnatten przedpołudniem påformiddagen påförm påförmiddagen påmorgenen
        påmorgonen pånatten rano reggel rytas ráno sabah safiya sochtends sübh səhər tengahmalam ujutro ujutru
        vormittags ybore zjut zjutraj àárọ̀ öğledenönce πρωί наутро ночі ноќе претпладне ранку сутринта
        таңғы утра ујутру эртеңменен өглөө առավոտյան գիշերը գիշերվա בבוקר בוקר فيالصباح
        ভোরবেলায় সকালবেলায় ຕອນເຊົ້າ დილ დილით በሌሊት
        នៅពេលព្រឹក 上晝 朝早
        """
    private static let afterNoon = """
        poslijepodne
        abends aft apm aprèsmidi atnight ch chiều danoite datarde delanoche delatarde dipomeriggio disera du
        dusoir eh em eve gd in intheafternoon intheevening ip malam md mittags nachm night nm noite odp p petang
        pm pop popiet ptg pēcp soir sore tarde tengahhari tk tối wb ym ös μμ попл пп тк үх بظ
        بعدازظهر بعدالظهر دوپہر سہپہر شام شب ظهر ظهرًا عصر م
        مساءً अपरान्ह अपराह्न दु दुपार दोपहर
        बेलुकी शाम सं संध्याकाळ साँझ অপৰাহ্ন
        দুপুর বিকাল সন্ধ্যা ਦੁਪਹਿਰੇ ਸ਼ਾਮੀਂ
        બપોરે સાંજે அந்திமா அந்திமாலை பிற்
        பிற்பகல் மதி மதியம் மா மாலை మధ్యాహ్నం
        సాయంత్రం ಮಧ್ಯಾಹ್ನ ಸಂಜೆ ഉച്ചതിരിഞ്ഞ്
        ഉച്ചയ്ക്ക് വൈകുന്നേരം സന്ധ്യ ද දවල් පව
        රෑ හ හවස ค่ำ บ่าย เที่ยง เย็น ในตอนบ่าย
        ในตอนเย็น ຫຼັງທ່ຽງ ည ညနေ နေ့လယ် ከሰዓት
        下午 午後 夕方 夜 昼 晚上 오후 저녁
        adhuhuri akşam akşamüstü amiază arrats arratsaldeko axşam axşamüstü aðkvöldi canoldydd delmediodía
        delpomeriggio dieaand diemiddag domediodía dupăamiaza dél délután ebusuku eguerd eguerdiko embrëmjes
        emesditës epasdites este etterm gaueko gündüz günorta hádegi illalla iltap iltapäivällä iluntz iluntzeko
        jioni kechqurun keskip keskipäivällä keskpäeval kveld m mchana meiodia mezzogiorno midi migdia
        nachmittags napol napoludnie navečer nggabi nghapon nit noon ntambama odpoledne omaftenen
        omeftermiddagen opold opoldne perpiet podne pol poledne popietė popodne popol popoldan popoludní
        popołudniu pusd pusdienlaikā pärastlõunal påefterm påeftermiddagen påettermiddagen påkvelden påkvällen
        pēcpusd pēcpusdienā savonds seara smiddags síðdegis tanghalingtapat tarda tr trưa tushpayti uveče
        vakaras vakarā vespre več večer wieczorem wpołudnie yamma yprynhawn yrhwyr zveč zvečer õhtul öğle
        öğledensonra απόγ μεσημ τοαπόγευμα τομεσημέρι вечера вечерта вечора дня кечинде кешкі
        навечер напладне орой подне полд полдень попладне следобед түскі түстенкейінгі
        түштөнкийин увече чактүш үддунд өдөр երեկոյան կեսօր կեսօրին ցերեկը ցերեկվա
        אחרהצהריים בערב בצהריים ערב צהריים मध्यान्ह দুপুরবেলায়
        সন্ধ্যাবেলায় நண்பகல் ഉച്ച මධ්යාහ්නය ຕອນທ່ຽງ ຕອນບ່າຍ
        ຕອນແລງ မွန်းတည့် ნაშუადღ ნაშუადღევს საღ საღამოს შუადღ
        შუადღეს ቀትር በምሽት ថ្ងៃត្រង់ នៅពេលយប់ នៅពេលរសៀល
        នៅពេលល្ងាច ọ̀sán 下晝 夜晚 정오
        """
    private static let aroundNoon = """
        siang 中午 正午
        emini kunduzi наобяд
        """
    private static let atNight = """
        đêm رات रा रात रात्र রাত্রি ਰਾਤੀਂ રાત્રે
        இர இரவு రాత్రి ರಾತ್ರಿ രാത്രി กลางคืน
        夜中 밤 atnight nachts রাত 半夜 午夜 深夜
        gece kechasi naktī noaptea noću ponoći ponoči usiku vn vnoci wnocy yöllä éjjel öösel βράδυ ночи ноћу
        презнощта түнгі түничинде шөнө בלילה לילה রাত্রিবেলায় ກາງຄືນ
        ຕອນກາງຄືນ ღამ ღამით
        """
}
