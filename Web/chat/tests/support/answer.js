/** An answer as a language model writes them. Its words have none of Markdown's signs. */
export const ANSWER = `## Choosing a **database**

Both are *good*, and ~~three~~ two things matter. See [the manual](https://example.org/a_(b)) &amp; run \`make test\`.

| Engine | Writes a second | Replication | Licence | What it is best at |
|:-------|------:|:---:|---|---|
| **SQLite** | 50,000 | none | public domain | one file on one machine, without a server to run |
| PostgreSQL | 20,000 | streaming | \`PostgreSQL\` | many writers |

### Steps

1. Install it:
   - on Debian
     - with \`apt\`
   - elsewhere
2. Connect:

   \`\`\`python
   connection = sqlite3.connect("a/rather/long/path/that/does/not/fit/into/one/line/of/a/message.db", timeout=30)
   \`\`\`

Then:

- [x] choose
- [ ] measure

> **Note:** keep a backup.

---

Ask again if you need more.
`
