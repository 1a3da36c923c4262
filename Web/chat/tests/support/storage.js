/** In the page: the keys of all that the browser has stored, and the contents as one text. */
export async function storedByPage() {
  const result = request => new Promise(resolve => { request.onsuccess = () => resolve(request.result) })
  const keys = [...Object.keys(localStorage), ...Object.keys(sessionStorage)]
  const contents = [{ ...localStorage }, { ...sessionStorage }, location.href, document.cookie]
  const records = []
  for (const { name } of await indexedDB.databases()) {
    const database = await result(indexedDB.open(name))
    for (const table of database.objectStoreNames) {
      const store = () => database.transaction(table).objectStore(table)
      records.push(...(await result(store().getAllKeys())).map(key => `${name}: ${key}`))
      contents.push(await result(store().getAll()))
    }
    database.close()
  }
  const cached = []
  for (const name of await caches.keys()) cached.push(...(await (await caches.open(name)).keys()).map(({ url }) => url))
  return { keys, records, cached, text: JSON.stringify([contents, records, cached]) }
}
