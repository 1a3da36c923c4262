/**
 * Forgets everything with the process.
 * @returns {import('../../client').Store}
 */
export function memoryStore() {
  /** @type {Map<string, Map<string, any>>} */
  const tables = new Map()
  return {
    async read(table, from, to) {
      const records = tables.get(table)
      if (!records) return []
      if (from === to) return records.has(from) ? [[from, records.get(from)]] : []
      return [...records].filter(([key]) => from <= key && key <= to).sort(([a], [b]) => (a < b ? -1 : 1))
    },
    async write(changes) {
      for (const [table, key, value] of changes) {
        if (!tables.has(table)) tables.set(table, new Map())
        if (value === null) tables.get(table)?.delete(key)
        else tables.get(table)?.set(key, value)
      }
    },
    async clear() {
      tables.clear()
    },
  }
}
