internal import Foundation

/// Slack's formatting signs are Roost's. Its links, mentions, escapes and names of emoji are not.
extension SlackExport {
    func text(of entry: JSON, in draft: inout Draft) -> String {
        // Beside blocks that are not rich text, `text` is only what a notification shows.
        let blocks = entry["blocks"].items
        let isLaidOut = blocks.contains { $0["type"].text != "rich_text" }
        var lines = [entry["text"].text ?? ""]
        if lines[0].isEmpty || isLaidOut {
            let texts = blocks.map(Self.source).filter { !$0.isEmpty }
            lines = (texts.contains { $0.contains(lines[0]) } ? [] : lines) + texts
        }
        // Those with an address of origin are previews of links.
        for card in entry["attachments"].items where card["from_url"] == .null || card["is_share"].isTrue {
            let title = card["title"].text.map { Markup.link(card["title_link"].text ?? $0, label: $0) }
            let fields = card["fields"].items.map { "\($0["title"].text ?? ""): \($0["value"].text ?? "")" }
            let parts =
                [card["pretext"].text, title, card["text"].text].compactMap(\.self) + fields
                + card["blocks"].items.map(Self.source)
            lines.append(Markup.quoted(parts.isEmpty ? card["fallback"].text ?? "" : parts.joined(separator: "\n")))
        }
        return converted(lines.filter { !$0.isEmpty && $0 != "> " }.joined(separator: "\n"), in: &draft)
    }

    /// A block, spelled as `text` would be.
    private static func source(of block: JSON) -> String {
        let inner = (block["elements"].items + block["fields"].items).map(source)
        switch block["type"].text {
        case "text":
            let signs = [("code", "`"), ("bold", "*"), ("italic", "_"), ("strike", "~")].filter {
                block["style"][$0.0].isTrue
            }
            let text = (block["text"].text ?? "").replacing("&", with: "&amp;").replacing("<", with: "&lt;")
            return signs.reduce(text) { Markup.styled($0, $1.1) }
        case "link": return "<\(block["url"].text ?? "")|\(block["text"].text ?? "")>"
        case "user": return "<@\(block["user_id"].text ?? "")>"
        case "channel": return "<#\(block["channel_id"].text ?? "")>"
        case "broadcast": return "<!channel>"
        case "emoji": return ":\(block["name"].text ?? ""):"
        case "rich_text_section": return inner.joined()
        case "rich_text_quote": return Markup.quoted(inner.joined())
        case "rich_text_preformatted": return "```\n\(inner.joined())\n```"
        case "rich_text_list": return inner.map { "- " + $0 }.joined(separator: "\n")
        default:
            let own = block["text"].text ?? block["text"]["text"].text ?? ""
            return ([own] + inner).filter { !$0.isEmpty }.joined(separator: "\n")
        }
    }

    private func converted(_ text: String, in draft: inout Draft) -> String {
        var (result, isCode) = ("", false)
        for (index, piece) in text.unicodeScalars.split(separator: "<", omittingEmptySubsequences: false).enumerated() {
            var rest = piece
            if index > 0, let close = piece.firstIndex(of: ">") {
                result += reference(String(piece[..<close]), in: &draft)
                rest = piece[close...].dropFirst()
            } else if index > 0 {
                result += "<"
            }
            for (index, run) in rest.split(separator: "`", omittingEmptySubsequences: false).enumerated() {
                if index > 0 { isCode.toggle() }
                result += (index > 0 ? "`" : "") + (isCode ? String(run) : SlackEmoji.replaced(in: String(run)))
            }
        }
        guard result.utf8.contains(0x26) else { return result }
        return [("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")].reduce(result) {
            $0.replacingOccurrences(of: $1.0, with: $1.1, options: .literal)
        }
    }

    /// What stands between `<` and `>`.
    private func reference(_ text: String, in draft: inout Draft) -> String {
        let target = String(text.prefix { $0 != "|" })
        let (id, rest) = (String(target.dropFirst()), String(text.dropFirst(target.count + 1)))
        let label = rest.isEmpty ? nil : rest
        switch target.first {
        case "@" where !id.isEmpty:
            let person = person(id, label: label)
            draft.mentions.append(person)
            return "@" + history.people[person].mention
        case "#": return "#" + (channelNames[id] ?? label ?? id)
        case "!" where ["channel", "here", "everyone"].contains(id):
            draft.mentionsAll = true
            return "@all"
        case "!": return label ?? "@" + id
        default: return Markup.link(target, label: label)
        }
    }

    /// Takes out every token of Slack's, which begins with `xox`, a letter and a hyphen or dot, with its parameter's name.
    static func withoutTokens(_ text: String) -> String {
        guard text.utf8.contains(0x78), text.contains("xox") else { return text }
        return text.replacing(
            /([?&](t|token)=)?xox[a-z](\.xox[a-z])?(-|%2[dD])[A-Za-z0-9%_-]+/.matchingSemantics(.unicodeScalar),
            with: "")
    }
}

/// Slack names most emoji as Unicode does. The table has the common ones that it does not.
enum SlackEmoji {
    private static let short = """
        +1 👍 thumbsup 👍 -1 👎 thumbsdown 👎 heart ❤️ smile 😄 smiley 😃 grinning 😀 grin 😁 laughing 😆 satisfied 😆 joy 😂
        sweat_smile 😅 wink 😉 blush 😊 innocent 😇 heart_eyes 😍 kissing_heart 😘 yum 😋 stuck_out_tongue 😛 relaxed ☺️
        stuck_out_tongue_winking_eye 😜 sunglasses 😎 smirk 😏 unamused 😒 disappointed 😞 pensive 😔 worried 😟 confused 😕
        cry 😢 sob 😭 angry 😠 rage 😡 scream 😱 flushed 😳 open_mouth 😮 astonished 😲 grimacing 😬 sleeping 😴 mask 😷
        sweat 😓 weary 😩 relieved 😌 expressionless 😑 no_mouth 😶 star-struck 🤩 partying_face 🥳 exploding_head 🤯 zany_face 🤪
        pleading_face 🥺 smiling_face_with_3_hearts 🥰 hugging_face 🤗 facepalm 🤦 man-facepalming 🤦‍♂️ woman-facepalming 🤦‍♀️
        man-shrugging 🤷‍♂️ woman-shrugging 🤷‍♀️ tada 🎉 clap 👏 pray 🙏 raised_hands 🙌 wave 👋 ok_hand 👌 muscle 💪 v ✌️ fist ✊
        facepunch 👊 punch 👊 point_up ☝️ point_up_2 👆 point_down 👇 point_left 👈 point_right 👉 the_horns 🤘 hand ✋ bow 🙇
        crossed_fingers 🤞 raising_hand 🙋 100 💯 white_check_mark ✅ x ❌ warning ⚠️ question ❓ exclamation ❗ bangbang ‼️
        star ⭐ star2 🌟 zap ⚡ boom 💥 bulb 💡 coffee ☕ beer 🍺 beers 🍻 champagne 🍾 cake 🍰 birthday 🎂 pizza 🍕 gift 🎁 sunny ☀️
        see_no_evil 🙈 hear_no_evil 🙉 speak_no_evil 🙊 poop 💩 hankey 💩 dog 🐶 cat 🐱 unicorn_face 🦄 dart 🎯 moneybag 💰 mag 🔍
        rotating_light 🚨 no_entry_sign 🚫 construction 🚧 loudspeaker 📢 mega 📣 link 🔗 calendar 📆 computer 💻 zzz 💤 ok 🆗
        arrow_up ⬆️ arrow_down ⬇️ arrow_left ⬅️ arrow_right ➡️ red_circle 🔴 hearts ♥️ sports_medal 🏅 dancer 💃 new 🆕 cool 🆒
        one 1️⃣ two 2️⃣ three 3️⃣ four 4️⃣ five 5️⃣ six 6️⃣ seven 7️⃣ eight 8️⃣ nine 9️⃣ zero 0️⃣ us 🇺🇸 gb 🇬🇧 de 🇩🇪 fr 🇫🇷 es 🇪🇸 it 🇮🇹 jp 🇯🇵
        """

    private static let table: [String: String] = {
        var table: [String: String] = [:]
        for scalar in [0x2190...0x2b55, 0x1f000...0x1faff].joined().compactMap({ Unicode.Scalar(UInt32($0)) })
        where scalar.properties.isEmoji {
            guard let name = scalar.properties.name?.lowercased().split(separator: " ").joined(separator: "_") else {
                continue
            }
            table[name] = String(scalar) + (scalar.properties.isEmojiPresentation ? "" : "\u{fe0f}")
        }
        let words = short.unicodeScalars.split { $0 == " " || $0 == "\n" }.map { String($0) }
        for index in stride(from: 1, to: words.count, by: 2) { table[words[index - 1]] = words[index] }
        return table
    }()

    /// Also `+1::skin-tone-3` and `flag-se`. Nil for a workspace's own emoji.
    static func named(_ name: String) -> String? {
        if let range = name.range(of: "::skin-tone-") {
            guard var scalars = named(String(name[..<range.lowerBound])).map({ Array($0.unicodeScalars) }) else {
                return nil
            }
            if let tone = named(String(name[range.lowerBound...].dropFirst(2).prefix(11))),
                scalars[0].properties.isEmojiModifierBase
            {
                scalars.replaceSubrange(
                    1..<(scalars.dropFirst().first == "\u{fe0f}" ? 2 : 1), with: tone.unicodeScalars)
            }
            return String(String.UnicodeScalarView(scalars))
        }
        func spelled(_ prefix: String, _ signs: ClosedRange<UInt8>, count: Int, from first: UInt32) -> String? {
            let rest = name.utf8.dropFirst(prefix.utf8.count)
            guard name.hasPrefix(prefix), rest.count == count, rest.allSatisfy(signs.contains) else { return nil }
            return String(
                String.UnicodeScalarView(rest.compactMap { Unicode.Scalar(first + UInt32($0 - signs.lowerBound)) }))
        }
        return table[name] ?? spelled("flag-", 0x61...0x7a, count: 2, from: 0x1f1e6)
            ?? spelled("skin-tone-", 0x32...0x36, count: 1, from: 0x1f3fb)
    }

    static func replaced(in text: String) -> String {
        guard text.utf8.contains(0x3a) else { return text }
        let parts = text.unicodeScalars.split(separator: ":", omittingEmptySubsequences: false).map { String($0) }
        var (result, index) = (parts[0], 1)
        while index < parts.count {
            // Not the minutes of a time or a ratio.
            if index + 1 < parts.count, result.utf8.last.map({ (0x30...0x39).contains($0) }) != true,
                let emoji = named(parts[index])
            {
                result += emoji + parts[index + 1]
                index += 2
            } else {
                result += ":" + parts[index]
                index += 1
            }
        }
        return result
    }
}
