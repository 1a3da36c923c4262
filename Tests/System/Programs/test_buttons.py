"""The guide's bot, and what becomes of buttons in an export and after a deletion."""

import asyncio
import contextlib
import dataclasses
import os
import subprocess
import sys

import pytest
from team import PASSWORD, REPOSITORY, Team, User, until

SDK = REPOSITORY / "Clients/Python"
sys.path.insert(0, str(SDK))

from roost_client import Button, Buttons, Message, Preview, RoostError, connect  # noqa: E402


def signed_in(user, node=0):
    return connect(user.team.urls[node], username=user.username, password=PASSWORD)


@contextlib.contextmanager
def deployer(team, directory):
    environment = os.environ | {"ROOST_NODE": team.urls[2], "PYTHONPATH": str(SDK)}
    with subprocess.Popen([sys.executable, SDK / "examples/deployer.py"], cwd=directory, env=environment) as process:
        try:
            yield
        finally:
            process.kill()


def test_one_of_two_presses_wins_and_reaches_a_bot_that_was_down(team, ann, bob, tmp_path):
    assert (SDK / "examples/deployer.py").read_text() in (REPOSITORY / "docs/guide/bots.md").read_text()
    with deployer(team, tmp_path):
        [bot] = until(lambda: ann.call("GET", "/users?q=deployer"))
        until(lambda: team.is_online(bot["user_id"]))
        group = ann.call("POST", "/conversations", {"type": "group", "user_ids": [bob.id, bot["user_id"]]})["id"]
        ann.send(group, "deploy")
        [question] = map(Message.of, until(lambda: ann.messages(group)[1:]))

    async def race():
        async with signed_in(ann) as one, signed_in(bob, 1) as other:
            return await asyncio.gather(*(each.press(question, "yes") for each in (one, other)), return_exceptions=True)

    lost, won = sorted(asyncio.run(race()), key=lambda outcome: isinstance(outcome, Message))
    assert (lost.code, won.buttons.pressed["button"]) == ("not_allowed", "yes")
    with deployer(team, tmp_path):
        assert [each["content"] for each in until(lambda: ann.messages(group)[2:])] == ["Deploying 1.4 🚀"]


def test_nobody_approves_what_is_not_theirs_or_what_they_have_not_seen(ann, bob, group):
    async def test():
        async with signed_in(ann) as asker, signed_in(bob) as approver:
            seen = await asker.send(group, "1.4?", buttons=Buttons([Button("はい", "yes")], True, [bob.username]))
            edited = await asker.edit(seen, "2.0?")
            for press, words in (asker.press(edited, "yes"), "other people"), (approver.press(seen, "yes"), "edited"):
                with pytest.raises(RoostError, match=f"not_allowed.*{words}"):
                    await press
            await asker.react(edited, "👍")
            assert (await approver.press(edited, "yes")).buttons.pressed == {"button": "yes", "user_id": bob.id}
            assert (await asker.edit(edited, "Done")).buttons.pressed
            assert (await asker.set_buttons(edited, seen.buttons)).buttons.pressed
            assert (await asker.forward(edited, group)).buttons is None
            renewed = await asker.set_buttons(edited, Buttons([Button("Undo", "undo")], once=True))
            assert renewed.buttons.pressed is None
            assert (await asker.set_buttons(renewed, None)).buttons is None

    asyncio.run(test())


@pytest.mark.parametrize("earlier", ["nothing", "text", "buttons", "stream"])
def test_a_preview_outdates_no_press_and_hides_no_earlier_edit(ann, bob, group, earlier):
    async def pieces():
        yield "https://example.org"

    async def test():
        async with signed_in(ann) as asker, signed_in(bob, 1) as approver:
            first = seen = await asker.send(group, "https://example.org?", buttons=Buttons([Button("Yes", "yes")]))
            if earlier == "text":
                seen = await asker.edit(first, "https://example.org!")
            if earlier == "buttons":
                seen = await asker.set_buttons(first, Buttons([Button("Delete all", "yes")]))
            if earlier == "stream":
                seen = await asker.stream(group, pieces(), buttons=first.buttons)
                first = dataclasses.replace(seen, revision=seen.seq)
            for title in "one", "two":
                assert (await asker.set_preview(seen, Preview(url="https://example.org", title=title))).preview
                await approver.press(seen, "yes")
                if seen is not first:
                    with pytest.raises(RoostError, match=r"not_allowed.*edited"):
                        await approver.press(first, "yes")

    asyncio.run(test())


def test_an_export_keeps_a_decision_and_nothing_of_a_deleted_question(team, ann, bob, group, tmp_path):
    async def decide():
        async with signed_in(bob) as roost:
            for label in "kept-label", "erased-label":
                question = await roost.send(group, "?", buttons=Buttons([Button(label, label)], once=True))
                await roost.press(question, label)
            await roost.delete(question)
            hours = {"zone": "Asia/Tokyo", "ranges": [{"days": ["sat"], "from": "00:00", "to": "24:00"}]}
            return await roost.account.update(status={"emoji": "🌴"}, quiet_hours=hours)

    me = asyncio.run(decide())
    (tmp_path / "export").write_text(team.run("export", "--passwords"))
    assert "erased-label" not in (tmp_path / "export").read_text()
    with Team(tmp_path, 1) as other:
        other.run("import", tmp_path / "export")
        moved = User(other, bob.username)
        assert moved.messages(group)[0]["buttons"] == ann.messages(group)[0]["buttons"]
        assert [moved.call("GET", "/me")[field] for field in ("status", "quiet_hours")] == [me.status, me.quiet_hours]
