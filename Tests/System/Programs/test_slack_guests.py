"""What becomes of the guests in a Slack export."""

import json

from team import Team, succeed

USERS = [
    {"id": "U1", "name": "gus", "is_restricted": True},
    {"id": "U2", "name": "ann"},
    {"id": "U3", "name": "bob"},
    {"id": "U4", "name": "ida", "is_ultra_restricted": True},
]


def import_slack(team, members, *options, day=1):
    folder = team.directory / "slack"
    (folder / "deal").mkdir(parents=True, exist_ok=True)
    (folder / "users.json").write_text(json.dumps(USERS))
    (folder / "groups.json").write_text(json.dumps([{"id": "G1", "name": "deal", "creator": "U1", "members": members}]))
    message = {"user": "U1", "text": f"day {day}", "ts": f"{1_577_836_800 + 86_400 * day}.000100"}
    (folder / f"deal/2020-01-0{day}.json").write_text(json.dumps([message]))
    return team.run("import", "slack", "--from", "slack", *options)


def guests(team):
    return {each["username"] for each in succeed("GET", team.admin + "/users") if each.get("guest")}


def owners(team):
    def as_guest(path):
        return succeed("GET", f"{team.urls[0]}/api/conversations{path}", token=team.key, Roost_As="slack-u1")

    [group] = as_guest("")["conversations"]
    return [each["username"] for each in as_guest(f"/{group['id']}/members")["members"] if each["role"] == "owner"]


def test_a_guest_stays_a_guest_and_owns_nothing_and_an_existing_account_stays_as_it_is(tmp_path):
    with Team(tmp_path, 1) as team:
        team.user("Ida", "ida")
        said = import_slack(team, ["U1", "U2", "U3"])
        assert "slack-u1 (placeholder, guest)" in said and "whose new accounts are guests: 1" in said
        assert (guests(team), owners(team)) == ({"slack-u1"}, ["slack-u2"])
        said = import_slack(team, ["U1", "U2", "U3", "U4"], "--user", "U4=ida", day=2)
        assert "stay members until an admin makes them guests: 1 (ida)" in said
        assert (guests(team), owners(team)) == ({"slack-u1"}, ["slack-u2"])


def test_no_guest_inherits_a_group_whose_owner_a_newer_export_removes(tmp_path):
    with Team(tmp_path, 1) as team:
        import_slack(team, ["U1", "U2", "U3", "U4"])
        import_slack(team, ["U1", "U3", "U4"], day=2)
        assert owners(team) == ["slack-u3"]
        import_slack(team, ["U1", "U4"], day=3)
        assert owners(team) == []
