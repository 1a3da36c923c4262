"""What the pushes say under "only mentions", and for reminders."""

import time
import uuid


def group_with(nodes, *users):
    return nodes.api("POST", "/conversations", {"type": "group", "name": "Ops", "user_ids": users}, "ann")["id"]


def say(nodes, sender, group, content, **more):
    return nodes.api("POST", "/server/messages", {"as": sender, "conversation_id": group, "content": content, **more})


def test_the_badge_counts_only_what_is_for_the_user(nodes, apns):
    user, token = nodes.subscribe("apns")
    pest = nodes.api("PUT", "/server/users/pest", {})["user_id"]
    group = group_with(nodes, user, pest)
    nodes.api("PUT", "/me", {"notify": "mentions"}, user)
    nodes.api("PUT", f"/blocks/{pest}", {}, user)
    root = say(nodes, "ann", group, "chatter")["seq"]
    say(nodes, pest, group, "look at me", mentions=[user])
    say(nodes, "ann", group, "more chatter", thread=root)
    say(nodes, "ann", group, "for you", mentions=[user])
    first = apns.next(token).json["aps"]
    nodes.send(user, "direct")
    second = apns.next(token).json["aps"]
    assert [(each["alert"]["body"], each["badge"]) for each in (first, second)] == [("for you", 1), ("direct", 2)]


def test_a_reminder_quotes_only_what_its_user_can_read_and_what_stays(nodes, apns):
    user, token = nodes.subscribe("apns")
    group, note = group_with(nodes, user), "🔖 https://chat.example/#link\nbefore noon"
    notes = nodes.api("POST", "/server/messages", {"as": user, "to_user": user, "content": "hi"})["conversation_id"]
    for message, expected in [
        (say(nodes, "ann", group, "**Полей** цветы", type="markdown", silent=True), "before noon\nАнна: Полей цветы"),
        (say(nodes, "ann", group, "secret", ttl=3600, silent=True), None),
        (say(nodes, "ann", group_with(nodes), "secret"), None),
    ]:
        saved = {key: message[key] for key in ("conversation_id", "seq")}
        reminder = {"at": time.time(), "message": {"content": note, "meta": {"saved": saved}}}
        nodes.api("PUT", f"/conversations/{notes}/scheduled/{uuid.uuid4()}", reminder, user)
        push = apns.next(token).json
        assert (push.get("text"), push["aps"]["alert"]["body"]) == (expected, expected or note)
