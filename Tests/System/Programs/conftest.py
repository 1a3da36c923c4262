import pytest
from team import Team

pytest.register_assert_rewrite("company", "provider")


@pytest.fixture(scope="session")
def team(tmp_path_factory):
    with Team(tmp_path_factory.mktemp("nodes"), 3) as team:
        yield team


@pytest.fixture
def ann(team):
    return team.user("Анна")


@pytest.fixture
def bob(team):
    return team.user("Bob")


@pytest.fixture
def group(ann, bob):
    return ann.group("運用", bob)


@pytest.fixture(autouse=True)
def no_proxy(monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
