"""The HTTP headers in which an MCP request repeats parts of its body."""

import urllib.request

import pytest
from team import request

NEWEST = "2026-07-28"
HEADERS = {"MCP-Protocol-Version": NEWEST, "Mcp-Method": "tools/call", "Mcp-Name": "list_conversations"}
ACCEPTED, MISMATCH, UNKNOWN_TOOL = (200, None), (400, -32_020), (200, -32_602)


@pytest.fixture(scope="module")
def call(team):
    """Returns a function that calls a tool, and gives the status and the error's code."""
    token = team.user("Ann").call("POST", "/me/tokens", {"name": "a"})["token"]

    def call(headers, name="list_conversations", version=NEWEST):
        meta = {"io.modelcontextprotocol/protocolVersion": version} if version else {}
        body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": name, "_meta": meta}}
        status, response = request("POST", team.urls[0] + "/mcp", body, token, **headers)
        return status, response.get("error", {}).get("code")

    return call


@pytest.mark.parametrize("name", HEADERS)
def test_the_newest_revision_needs_each_header(call, name):
    assert call(HEADERS) == ACCEPTED
    assert call({key: value for key, value in HEADERS.items() if key != name}) == MISMATCH
    assert call(HEADERS | {name: "other"}) == MISMATCH


def test_earlier_revisions_need_none(call):
    assert call({}, version=None) == call({"MCP-Protocol-Version": "2025-11-25"}, version=None) == ACCEPTED


def test_a_name_may_be_base64(call):
    assert call(HEADERS | {"Mcp-Name": "=?base64?bGlzdF9jb252ZXJzYXRpb25z?="}) == ACCEPTED
    assert call(HEADERS | {"Mcp-Name": "=?base64?0Y8=?="}, name="я") == UNKNOWN_TOOL
    for wrong in "=?base64?0Y8=?=", "=?base64?!?=", "=?base64?=":
        assert call(HEADERS | {"Mcp-Name": wrong}) == MISMATCH


def test_a_preflight_allows_them(team):
    asked = {"Origin": "https://app.example", "Access-Control-Request-Method": "POST"}
    with urllib.request.urlopen(urllib.request.Request(team.urls[0] + "/mcp", None, asked, method="OPTIONS")) as reply:
        assert {name.lower() for name in HEADERS} <= set(reply.headers["Access-Control-Allow-Headers"].split(", "))
