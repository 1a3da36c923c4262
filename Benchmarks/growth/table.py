"""Every operation of the product: how the benchmark runs it, or why it does not."""

from driver import mcp_call
from fixtures import Repeated
from operation import Command, Connect, Frame, Operation, Route, Tool

BODY = "the body"
MEMBERS = "the group's members"
NAMES = "the members' names"
CHATS = "the user's conversations"
ACCOUNTS = "the accounts"
INVITES = "the invites"
EVERYTHING = "all data"

HERE = {"conversation_id": "$everybody"}
NEW = HERE | {"id": "$id"}
CHAT = {"conversation": "$everybody"}
LOGIN = {"username": "$name", "password": "$password"}
LONG_TEXT = Repeated("some *long* text ", 3_500)
RINGING = {"id": "$ringing.id", "conversation_id": "$ringing.conversation_id"}
ANSWERED = {"id": "$answered.id", "conversation_id": "$answered.conversation_id"}


def change(action: str, *users: str) -> dict[str, object]:
    return {"action": action, "user_ids": list(users)}


def post(case: str, **body: object) -> Route:
    """A post to an incoming webhook, of 25 and 250 kB."""
    return Route("POST /hooks/$hook.code", body, by="", case=case, grows=BODY)


ACCOUNT_ROUTES = [
    Route("GET /api/auth", by=""),
    Route("GET /api/emoji", by=""),
    Route("GET /openapi.json", by=""),
    Route("GET /asyncapi.json", by=""),
    Route(
        "POST /api/register",
        LOGIN | {"invite": "$team_invite.code"},
        by="",
        lingers=True,
    ),
    Route("POST /api/login", LOGIN | {"username": "ann"}, by=""),
    Route("POST /api/token"),
    Route("POST /api/logout", {"everywhere": True}, by="colleague"),
    Route("GET /api/me"),
    Route("PUT /api/me", {"name": "Bob $name"}, by="bob", lingers=True),
    Route(
        "PUT /api/me",
        {"name": "Ann $name"},
        case="in every group",
        grows=CHATS,
        lingers=True,
    ),
    Route(
        "DELETE /api/me",
        {"password": "$password", "messages": "remove"},
        by="colleague",
        lingers=True,
    ),
    Route("PUT /api/me/password", {"old": "$password", "new": "$id"}, by="colleague"),
    Route(
        "POST /api/password-reset", {"code": "$reset_code", "password": "$id"}, by=""
    ),
    Route("POST /api/password-reset/preview", {"code": "$reset_code"}, by=""),
    Route("POST /api/me/totp", {"password": "$password"}, by="colleague"),
    Route("PUT /api/me/totp", {"code": "$totp_code"}, by="colleague"),
    Route(
        "DELETE /api/me/totp",
        {"password": "$password", "code": "$recovery_code"},
        by="colleague",
    ),
    Route("GET /api/me/tokens"),
    Route("POST /api/me/tokens", {"name": "$name"}, by="colleague"),
    Route("DELETE /api/me/tokens/$agent"),
    Route("GET /api/settings"),
    Route("PUT /api/settings", {"hide_last_seen": True}, by="colleague"),
    Route("POST /api/settings", {"reachable_by": "contacts"}, by="colleague"),
    Route("POST /api/me/link-codes", {}, by="colleague"),
    Route("GET /api/me/link-codes/$link.id", by="colleague"),
    Route("PUT /api/me/link-codes/$claimed_link.id", {}, by="colleague"),
    Route("DELETE /api/me/link-codes/$link.id", by="colleague"),
    Route(
        "POST /api/link",
        {"code": "$link.code", "device_id": "phone", "device_name": "Phone"},
        by="",
    ),
    Route("POST /api/link/token", {"ticket": "$approved_claim.ticket"}, by=""),
    Route("GET /api/devices"),
    Route("DELETE /api/devices/$device", grows=CHATS),
    Route("GET /api/push"),
    Route("PUT /api/devices/$device/push", {"provider": "webhook", "token": "$id"}),
    Route("DELETE /api/devices/$device/push"),
    Connect("now", by="bob"),
    Connect("now", case="in every group", grows=CHATS),
    Connect("all", by="bob", case="with all history", grows="the messages"),
    Route("GET /api/users?username=bob"),
    Route("GET /api/users?ids=$hundred", case="by ids", grows="the ids"),
    Route("GET /api/users?q=person1", case="search", grows="the matches"),
    Route("GET /api/people"),
    Route("GET /api/blocks"),
    Route("PUT /api/blocks/$colleague", grows=CHATS),
    Route("DELETE /api/blocks/$blocked", grows=CHATS),
    Route("GET /api/presence/$bob"),
    Route("GET /api/presence/nodes?user_ids=$five_hundred", grows="the ids"),
    Route("GET /api/calls/ice"),
    Route("POST /api/qr-code", {"text": Repeated("x", 510)}, grows=BODY),
]

CONVERSATION_ROUTES = [
    Route("GET ~?lean=true", by="bob"),
    Route("GET ~?lean=true&limit=50", case="a page, in every group", grows=CHATS),
    Route("GET ~?lean=true&q=few", case="search", grows=CHATS),
    Route("GET ~", case="with members, in every group", grows=CHATS),
    Route("POST ~", {"type": "group", "name": "$name", "user_ids": ["$colleague"]}),
    Route("POST ~", {"type": "direct", "user_ids": ["$colleague"]}, case="direct"),
    Route("POST ~", {"type": "group", "name": "$name", "user_ids": "$offline"}, case="large", grows=BODY),
    Route("GET ~/$everybody", grows=MEMBERS),
    Route("PUT ~/$everybody", {"description": "$name"}, lingers=True),
    Route("DELETE ~/$large_group", by="colleague", grows=MEMBERS, lingers=True),
    Route("GET ~/$everybody/me"),
    Route("PUT ~/$everybody/me", {"muted_until": "$tomorrow"}, by="colleague"),
    Route("GET ~/$everybody/members?limit=100"),
    Route("POST ~/$everybody/members", change("add", "$stranger"), case="add"),
    Route("POST ~/$everybody/members", change("remove", "$colleague"), case="remove"),
    Route("POST ~/$everybody/members", change("promote", "$colleague"), case="promote"),
    Route("POST ~/$everybody/members", change("ban", "$colleague"), case="ban"),
    Route("POST ~/$large_group/members", {"action": "remove", "user_ids": "$offline"}, by="colleague",
          case="remove all", grows=BODY),
    Route("POST ~/$large_group/members", change("remove", "$colleague"), by="colleague", case="the owner leaves"),
    Route("POST ~/$guest_group/members", change("remove", "$admin"), by="admin", case="the guests' owner leaves",
          grows=MEMBERS),
    Route("GET ~/$everybody/guests", case="none", grows=MEMBERS),
    Route("GET ~/$guests/guests"),
    Route("GET ~/$everybody/restrictions"),
    Route("GET ~/$everybody/invites"),
    Route("POST ~/$everybody/invites", {}),
    Route("DELETE ~/$everybody/invites/$invite.id"),
    Route("GET /api/invites/$invite.code", by=""),
    Route("POST /api/invites/$invite.code/join", by="stranger", grows=MEMBERS),
    Route("POST ~/$everybody/join", by="stranger", grows=MEMBERS),
    Route("GET /api/directory?limit=50"),
    Route("GET /api/directory?q=everybody", case="search", grows="the open groups"),
    Route("GET /api/directory/$everybody"),
    Route("GET ~/$everybody/incoming-hooks"),
    Route("POST ~/$few/incoming-hooks", {"name": "$name"}),
    Route("DELETE ~/$everybody/incoming-hooks/$hook.id"),
]  # fmt: skip

MESSAGE_ROUTES = [
    Route("GET ~/$everybody/messages?size=50"),
    Route("GET ~/$everybody/messages?main=true&before=$last_reply", case="the main line"),
    Route("GET ~/$everybody/messages?thread=$seqs.thread", case="a thread"),
    Route("GET ~/$everybody/messages?seqs=1,2,3", case="much answered", grows="the replies, votes and reactions"),
    Route("GET ~/$everybody/messages?mentions=true", by="bob", case="mentions"),
    Route("GET ~/$everybody/messages?pinned=true", case="pinned"),
    Route("GET ~/$everybody/messages?files=true", case="files"),
    Route("DELETE ~/$everybody/messages/$message.seq?for=me", by="bob"),
    Route("GET ~/$everybody/messages/$seqs.popular/reactions", grows="the reactions"),
    Route("GET ~/$everybody/messages/$seqs.poll/votes", grows="the votes"),
    Route("GET ~/$everybody/messages/$seqs.popular/receipts", grows=MEMBERS),
    Route("GET ~/$everybody/threads/$seqs.thread", by="bob", grows="the replies"),
    Route("PUT ~/$everybody/threads/$seqs.thread/me", {"following": True}, by="colleague", grows="the replies"),
    Route("GET /api/threads", grows=CHATS),
    Route("POST /api/threads/read", grows=CHATS),
    Route("GET /api/search?q=lunch", by="bob"),
    Route("GET /api/search?q=lunch", case="in every group", grows=CHATS),
    Route("GET /api/search?q=lunch&scope=open", by="bob", case="in open groups", grows="the open groups"),
    Route("GET /api/search?has=poll&conversation_id=$everybody", by="bob", case="a rare kind"),
    Route("GET /api/sync?since=$recently", by="bob"),
    Route("GET /api/sync?since=0&limit=100", case="a page, in every group", grows=CHATS),
    Route("POST /api/reports", HERE | {"seq": "$message.seq"}, by="colleague"),
    Route("GET /api/scheduled"),
    Route("PUT ~/$everybody/scheduled/$id", {"at": "$tomorrow", "message": {"content": LONG_TEXT}}, by="colleague",
          grows=BODY),
    Route("DELETE ~/$everybody/scheduled/$scheduled"),
    Route("POST /api/previews", {"url": "http://$outside/$page_paragraphs"}, by="colleague", grows="the page"),
    Route("POST /api/files", {"name": "a.txt", "type": "text/plain", "size": 1}),
    Route("PUT /files/$upload.id?$upload.query", "$content", by="", grows=BODY),
    Route("GET /api/files/$file.id?redirect=false"),
    Route("GET /files/$file.id?$file.query", by="", grows="the file"),
]  # fmt: skip

PROGRAM_ROUTES = [
    Route("PUT /api/server/users/$name", {"name": "$name"}, by="key"),
    Route("POST /api/server/tokens", {"user": "ann"}, by="key"),
    Route("POST /api/server/messages", HERE | {"as": "ann", "content": "hello"}, by="key"),
    Route("POST /api/server/messages", {"as": "$colleague", "to_users": "$hundred", "content": "hello"}, by="key",
          case="to many", grows="the receivers"),
    Route("POST /admin/users/$colleague/password", {"password": "$id"}, by="key"),
    Route("GET /api/events", by="key"),
    Route("POST /mcp", mcp_call("tools/list"), by="agent"),
    Route("POST /hooks/$hook.code", {"text": "The backup is *done* :tada:"}, by=""),
    Route("POST /hooks/$hook.code", {"text": "<@bob>"}, by="", case="a mention", grows=NAMES),
    post("text", text=Repeated("*some* _text_ <https://example.org|link> `code`\n", 5_000)),
    post("flags", text=Repeated(":flag-de:", 27_000)),
    post("marks", text=Repeated("*_~`<", 50_000)),
    post("flags as characters", text=Repeated("🇩🇪", 10_000)),
    post("combining marks", text=Repeated("\u0301\u0316", 20_000)),
    post("empty attachments", text="a", attachments=Repeated([{}], 60_000)),
    post("attachments", attachments=Repeated([{"text": "a"}], 16_000)),
    post("fields", attachments=[{"fields": Repeated([{"title": "a", "value": "b"}], 8_000)}]),
    post("blocks", blocks=Repeated([{"type": "section", "text": {"type": "mrkdwn", "text": "*a*"}}], 3_800)),
    post("mentions", text="$mentions", link_names=True),
]  # fmt: skip

TEAM_ROUTES = [
    Route("GET /api/team"),
    Route("PUT /api/team", {"name": "$name"}),
    Route("GET /api/team/invites", grows=INVITES),
    Route("POST /api/team/invites", {}),
    Route("DELETE /api/team/invites/$team_invite.id"),
    Route("POST /api/invites/$setup_code/admin", by="colleague"),
    Route("GET /api/team/people?limit=100"),
    Route(
        "PUT /api/team/people/$admin", {"role": "user"}, case="dismiss", lingers=True
    ),
    Route(
        "PUT /api/team/people/$colleague",
        {"guest": True, "leave_default_groups": True},
        case="make a guest",
    ),
    Route("POST /api/team/people/$colleague/reset-link"),
    Route("GET /api/team/people/$colleague/removal"),
    Route("POST /api/team/people/$colleague/removal", {}, lingers=True),
    Route(
        "POST /api/team/people/$veteran/removal",
        {},
        case="an owner",
        grows=CHATS,
        lingers=True,
    ),
    Route(
        "POST /api/team/people/$guests_owner/removal",
        {},
        case="the guests' owner",
        grows=MEMBERS,
        lingers=True,
    ),
    Route("GET /api/team/reports"),
    Route("DELETE /api/team/reports/$everybody/$reported"),
    Route("DELETE /api/team/conversations/$everybody/messages/$message.seq"),
    Route("GET /api/team/ownerless", grows="the groups"),
    Route("GET /api/team/ownerless/$ownerless", grows=MEMBERS),
    Route("PUT /api/team/ownerless/$ownerless", {"owner": "$bob"}),
]

PLAIN_ADMIN_READS = "log cluster partitions links health overview history auth keys apikeys hooks incoming-hooks team"
ADMIN_ROUTES = [
    *(
        Route(f"GET {path}")
        for path in ("/livez", "/healthz", "/readyz", "/metrics", "admin:/openapi.json")
    ),
    *(Route(f"GET /admin/{name}") for name in PLAIN_ADMIN_READS.split()),
    Route("GET /admin/users?limit=100"),
    Route("GET /admin/users?q=person1", case="search", grows="the matches"),
    Route("POST /admin/users", LOGIN),
    Route("GET /admin/users/$ann", grows="the cursors of the user's devices"),
    Route("DELETE /admin/users/$veteran?messages=remove", grows=CHATS, lingers=True),
    Route(
        "DELETE /admin/users/$guests_owner",
        case="the guests' owner",
        grows=MEMBERS,
        lingers=True,
    ),
    Route("GET /admin/users/$ann/conversations", grows=CHATS),
    Route("GET /admin/users/$ann/push"),
    Route("POST /admin/users/$colleague/disable"),
    Route("POST /admin/users/$disabled/enable"),
    Route("GET /admin/users/$ann/removal", grows=CHATS),
    Route("POST /admin/users/$colleague/removal", {}),
    Route("POST /admin/users/$colleague/logout"),
    Route("PUT /admin/users/$admin/role", {"role": "user"}),
    Route("PUT /admin/users/$colleague/bot", {"bot": True}),
    Route("PUT /admin/users/$colleague/public", {"public": True}),
    Route("POST /admin/users/$colleague/password", {"password": "$id"}),
    Route("POST /admin/users/$colleague/reset-link"),
    Route("PUT /admin/users/$colleague/link", {"to": "app:$name"}),
    Route("DELETE /admin/users/$linked/link"),
    Route("POST /admin/readmissions", {"username": "$deleted_subject"}),
    Route("GET /admin/users/$ann/tokens"),
    Route("DELETE /admin/users/$ann/tokens/$agent"),
    Route("DELETE /admin/users/$protected/totp"),
    Route(
        "POST /admin/team", {}, grows="the accounts, among which it finds all admins"
    ),
    Route("POST /admin/take-over"),
    Route("GET /admin/group-invites", grows=INVITES),
    Route("DELETE /admin/conversations/$everybody/invites/$invite.id"),
    Route("GET /admin/invites", grows=INVITES),
    Route("POST /admin/invites", {}),
    Route("DELETE /admin/invites/$team_invite.id"),
    Route("GET /admin/presence"),
    Route("GET /admin/conversations?limit=100", grows="the groups' names"),
    Route("GET /admin/conversations?q=everybody", case="search", grows="the groups"),
    Route("GET /admin/conversations/$everybody", grows=MEMBERS),
    Route("DELETE /admin/conversations/$large_group", grows=MEMBERS),
    Route(
        "POST /admin/conversations/$everybody/members", change("remove", "$colleague")
    ),
    Route("GET /admin/conversations/$everybody/messages"),
    Route("DELETE /admin/conversations/$everybody/messages/$message.seq"),
    Route("DELETE /admin/conversations/$everybody/incoming-hooks/$hook.id"),
    Route("GET /admin/messages/$message.id", grows=MEMBERS),
    Route("GET /admin/messages/$message.id/push", grows=MEMBERS),
    Route("GET /admin/reports"),
    Route("DELETE /admin/reports/$everybody/$reported"),
    Route("POST /admin/keys/rotate"),
    Route("DELETE /admin/keys/$signing_key"),
    Route("POST /admin/apikeys", {"name": "$name"}),
    Route("POST /admin/apikeys/$api_key/rotate"),
    Route("DELETE /admin/apikeys/$api_key"),
    Route("POST /admin/hooks/$webhook/pause"),
    Route("POST /admin/hooks/$webhook/resume"),
]

FRAMES = [
    Frame("send", NEW | {"content": "hello"}, lingers=True),
    Frame(
        "send",
        NEW | {"content": "hello", "conversation_id": "$few"},
        case="in a small group",
    ),
    Frame(
        "send",
        {"id": "$id", "to_user": "$colleague", "content": "hello"},
        case="a first message",
    ),
    Frame(
        "send",
        NEW | {"content": "hello", "thread": "$seqs.thread"},
        case="in a long thread",
    ),
    Frame("send", NEW | {"content": "hello", "mentions": ["all"]}, case="to @all"),
    Frame(
        "send",
        NEW | {"content": LONG_TEXT, "type": "markdown"},
        case="long",
        grows=BODY,
    ),
    Frame("edit", NEW | {"seq": "$seqs.popular", "content": "$name"}),
    Frame(
        "edit",
        NEW | {"seq": "$message.seq", "content": LONG_TEXT},
        case="long",
        grows=BODY,
    ),
    Frame("delete", NEW | {"seq": "$message.seq"}),
    Frame("delete", NEW | {"seq": "$reply"}, case="in a long thread"),
    Frame("react", NEW | {"seq": "$message.seq", "emoji": ["🎉"]}, by="bob"),
    Frame(
        "react",
        NEW | {"seq": "$seqs.popular", "emoji": ["🎉"]},
        by="colleague",
        case="after everybody",
    ),
    Frame(
        "vote",
        NEW | {"seq": "$seqs.poll", "options": [1]},
        by="colleague",
        case="after everybody",
    ),
    Frame("close_poll", NEW | {"seq": "$new_poll"}),
    Frame("pin", NEW | {"seq": "$message.seq"}),
    Frame("press", NEW | {"seq": "$buttons", "button": "yes"}, by="bob"),
    Frame("read", HERE | {"seq": "$message.seq"}, by="bob", lingers=True),
    Frame(
        "read",
        HERE | {"seq": "$reply", "thread": "$seqs.thread"},
        by="bob",
        case="a long thread",
        grows="the replies",
    ),
    Frame("ack", {"n": 0}),
    Frame("typing", HERE, by="colleague"),
    Frame("focus", HERE),
    Frame("describe", HERE, by="colleague"),
    Frame("overview", {"id": "$id"}, by="colleague"),
    Frame(
        "append", HERE | {"seq": "$stream", "offset": 0, "text": LONG_TEXT}, grows=BODY
    ),
    Frame("stop", HERE | {"seq": "$stream"}, by="bob"),
    Frame("resend", HERE | {"seq": "$stream", "offset": 0}, by="bob"),
    Frame(
        "subscribe",
        {"id": "$id", "presence": "$five_hundred"},
        by="colleague",
        grows=BODY,
    ),
    Frame("token", {"id": "$id", "token": "$ann.token"}),
    Frame("ping"),
    Frame("call.start", {"id": "$id", "to_user": "$stranger"}, by="colleague"),
    Frame("call.answer", RINGING, by="callee"),
    Frame("call.decline", RINGING, by="callee"),
    Frame("call.alive", ANSWERED, by="callee"),
    Frame(
        "call.signal",
        ANSWERED | {"data": Repeated("x", 32_000)},
        by="callee",
        grows=BODY,
    ),
    Frame("call.end", ANSWERED, by="callee"),
]

TOOLS = [
    Tool("catch_up", grows=CHATS),
    Tool("list_conversations", grows=CHATS),
    Tool("read_messages", CHAT),
    Tool("read_message", CHAT | {"seq": "$message.seq"}),
    Tool("list_responses", CHAT | {"seq": "$seqs.poll"}, grows="the votes"),
    Tool("read_file", CHAT | {"seq": "$file.seq"}),
    Tool("search_messages", {"query": "lunch"}, grows=CHATS),
    Tool("find_people", {"query": "person1"}, grows="the matches"),
    Tool("send_message", CHAT | {"text": "hello"}),
    Tool("send_message", CHAT | {"text": "hello @bob"}, case="a mention", grows=NAMES),
    Tool("send_message", CHAT | {"text": LONG_TEXT}, case="long", grows=BODY),
    Tool("react", CHAT | {"seq": "$message.seq", "emoji": "🎉"}),
]

CHANGES_OF_USERS = (
    "promote disable remove mark-bot mark-public reset-link delete tokens"
)
COMMANDS = [
    Command("status"),
    Command("dashboard"),
    Command("doctor"),
    Command("plan --users 2000 --messages-a-day 40"),
    Command("team setup", grows=ACCOUNTS),
    Command("register --username $open_name --password $id"),
    Command("login --username ann --password $password"),
    Command("call --user $logged_in --endpoint me"),
    Command(
        "ws --user $logged_in --device-id $name --start now --conversation $everybody",
        grows=MEMBERS,
    ),
    Command("users create --username $name --password $id"),
    Command("users list", grows=ACCOUNTS),
    Command("users search $bob.username", grows="the names"),
    *(
        Command(f"users {name} --user-id $colleague")
        for name in CHANGES_OF_USERS.split()
    ),
    Command("users placeholder-links", grows=ACCOUNTS),
    Command("users demote --user-id $admin"),
    Command("users enable --user-id $disabled"),
    Command("users reset-password --username $colleague.username --password $id"),
    Command("users reset-totp --user-id $protected"),
    Command("users link --user-id $colleague --to app:$name"),
    Command("users unlink --user-id $linked"),
    Command("users readmit --username $deleted_subject"),
    Command("users revoke-token --user-id $ann $agent"),
    Command("users invite create"),
    Command("users invite list", grows=INVITES),
    Command("users invite revoke $team_invite.id"),
    Command("groups list", grows="the groups"),
    Command("groups delete --yes $large_group", grows=MEMBERS),
    Command("keys list"),
    Command("keys rotate --no-wait"),
    Command("keys remove $signing_key"),
    Command("apikeys create --name $name"),
    Command("apikeys list"),
    Command("apikeys rotate $api_key"),
    Command("apikeys revoke $api_key"),
    Command("backup --to $folder --rate 1000", grows=EVERYTHING),
    Command("restore --from $backup --config $empty_cluster", grows=EVERYTHING),
    Command("take-over"),
    Command("export --rate 1000", grows=EVERYTHING, like="roost backup"),
    Command(
        "export --rate 1000 --user $colleague.username",
        case="a newcomer",
        grows="the messages",
    ),
    Command("export --rate 1000 --conversation $few", case="a small group"),
    Command("import --rate 1000 $records", grows="the file"),
    Command(
        "import --check --timezone UTC --from whatsapp $whatsapp",
        case="WhatsApp, a check",
        grows="the file",
    ),
    Command(
        "import --check --from slack $slack", case="Slack, a check", grows="the file"
    ),
    # This comes last, because it adds more accounts than the team had.
    Command(
        "import --rate 1000 --from telegram $telegram",
        case="Telegram",
        grows="the file",
    ),
]

OPERATIONS: list[Operation] = [
    *ACCOUNT_ROUTES, *CONVERSATION_ROUTES, *MESSAGE_ROUTES, *FRAMES, *TOOLS, *PROGRAM_ROUTES, *TEAM_ROUTES,
    *ADMIN_ROUTES, *COMMANDS,
]  # fmt: skip

NOT_RUN = {
    "They need an identity provider, and otherwise do what a login or a registration does": """
        POST /api/login/begin, POST /api/login/finish, POST admin:/admin/login/begin, POST admin:/admin/login/finish""",
    "They are steps of `roost backup`, `export` and `import`, and are measured with those": """
        POST admin:/admin/data/begin, POST admin:/admin/data/read, POST admin:/admin/data/losses,
        POST admin:/admin/data/piece, POST admin:/admin/data/import, POST admin:/admin/data/backed-up""",
    "They copy one attachment for those commands, whatever else the cluster holds": """
        GET admin:/admin/data/files/*, PUT admin:/admin/data/uploads/*""",
    "They start nodes, which Benchmarks/accounts measures, or move replicas between several": """
        roost up, roost node, roost leave, roost remove, roost replication, roost recover, POST admin:/admin/drain,
        POST admin:/admin/leave, POST admin:/admin/remove, POST admin:/admin/replication""",
    "They use none of a cluster's data": """
        roost help, roost setup, roost certs init, roost certs issue, roost certs renew, roost certs show""",
    "It only calls `POST /api/logout`, which is measured": "roost logout",
    "They are tools for testing, whose arguments say how much they do": """
        roost bench, roost simulate, roost torture""",
}
