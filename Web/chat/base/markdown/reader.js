import { nextMessage, startWorker, trusted } from '../start-worker.js'
import { FILES } from '../storage.js'

/**
 * A long answer takes the parser some milliseconds. A text that takes longer goes to a second worker. After
 * `PATIENCE_MS` that worker is ended, and the text is shown as it was written.
 */
const [FIRST_PATIENCE_MS, PATIENCE_MS] = [150, 3000]
/** The most different named entities that are decoded in one text. Further ones stay as they are written. */
const MAX_ENTITIES = 200
const SCRIPT = new URL('base/markdown/worker.js', FILES)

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
    lane.worker ??= await startWorker(SCRIPT)
    const asked = question()
    if (!asked) return null
    lane.worker.postMessage({ ...asked, entities: entitiesIn(asked.text) })
    return await nextMessage(lane.worker, lane.patience)
  })
  lane.lastTurn = turn.catch(() => { lane.worker = undefined })
  return turn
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
