/** A long answer takes the parser some milliseconds. A text that takes longer goes to a second worker. */
const [FIRST_PATIENCE_MS, PATIENCE_MS] = [150, 3000]
const START_PATIENCE_MS = 30_000
const PAUSE_AFTER_FAILURE_MS = 5000
const MAX_ENTITIES = 200
const SCRIPT = new URL('worker.js', import.meta.url)

const same = (/** @type {string} */ text) => text
const rules = { createScriptURL: same, createHTML: same }
/** @type {typeof rules | undefined} */
let policy
/** For pages that demand Trusted Types. The policy sees only the worker's address and the names of entities. */
const trusted = () => policy ??= Reflect.get(globalThis, 'trustedTypes')?.createPolicy('roost', rules) ?? rules

let failedAt = -Infinity

/**
 * @typedef {() => Omit<import('./read.js').Question, 'entities'> | undefined} Question
 * @typedef {{ patience: number, lastTurn: Promise<unknown>, worker?: Worker }} Lane a worker that reads one text at a time
 */

/** @type {Lane[]} */
const [quick, slow] = [FIRST_PATIENCE_MS, PATIENCE_MS].map(patience => ({ patience, lastTurn: Promise.resolve() }))

/**
 * `question` is called when its turn has come, and may then return nothing. The answer is null if the parser cannot be
 * loaded, or gives up on the text.
 * @param {Question} question @returns {Promise<import('./read.js').Answer | null>}
 */
export const ask = question => askIn(quick, question).catch(() => askIn(slow, question)).catch(() => null)

/** @param {Lane} lane @param {Question} question */
function askIn(lane, question) {
  const turn = lane.lastTurn.then(async () => {
    lane.worker ??= await start()
    const asked = question()
    if (!asked) return null
    lane.worker.postMessage({ ...asked, entities: entitiesIn(asked.text) })
    return await nextMessage(lane.worker, lane.patience)
  })
  lane.lastTurn = turn.catch(() => { lane.worker = undefined })
  return turn
}

async function start() {
  if (performance.now() - failedAt < PAUSE_AFTER_FAILURE_MS) throw new Error('the parser has just failed to load')
  // A worker's script must have the origin of the page, but it may import from another.
  const address = SCRIPT.origin === location.origin ? SCRIPT.href
    : URL.createObjectURL(new Blob([`import ${JSON.stringify(SCRIPT)}`], { type: 'text/javascript' }))
  try {
    const started = new Worker(trusted().createScriptURL(address), { type: 'module' })
    await nextMessage(started, START_PATIENCE_MS)
    return started
  } catch (error) {
    failedAt = performance.now()
    throw error
  } finally {
    URL.revokeObjectURL(address)
  }
}

/**
 * Ends the worker if it fails or takes too long.
 * @param {Worker} sender @param {number} patience @returns {Promise<any>}
 */
function nextMessage(sender, patience) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(giveUp, patience)
    sender.onerror = giveUp
    sender.onmessage = ({ data }) => {
      clearTimeout(timer)
      resolve(data)
    }

    function giveUp() {
      clearTimeout(timer)
      sender.terminate()
      reject(new Error('the parser has not answered'))
    }
  })
}

/**
 * What the named entities of a text mean. Only the browser's HTML parser has their table, and workers lack it.
 * @param {string} text
 */
function entitiesIn(text) {
  const names = [...new Set(text.match(/&[a-z][a-z\d]{1,31};/gi))].slice(0, MAX_ENTITIES)
  if (!names.length) return {}
  const { body } = new DOMParser().parseFromString(trusted().createHTML(`<p>${names.join('<p>')}`), 'text/html')
  const meanings = names.map((name, index) => [name, body.children[index].textContent ?? name])
  // HTML reads &notes; as &not; and a rest, which Markdown does not.
  return Object.fromEntries(meanings.filter(([, meaning]) => !/.;$/.test(meaning)))
}
