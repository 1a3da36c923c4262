import { html } from '../draw/elements.js'
import { bytes, count, list } from '../draw/words.js'
import { ago } from './time.js'

const { section, dl, div, dt, dd, a, bdi, code } = html

/**
 * What a small company asks first: how much disk is left, when the last backup was made, and who has not joined.
 * @param {import('../model/look.js').Look} look
 * @param {{ names: string[], hasMore: boolean } | null} awaited null without a team
 */
export function essentials({ nodes }, awaited) {
  /** @param {string} metric */
  const values = (metric) =>
    nodes.flatMap(({ id, says }) => {
      const value = says?.metrics?.[metric]
      return typeof value === 'number' ? [{ id, value }] : []
    })
  const [fullest] = values('roost_disk_free_bytes').sort((one, other) => one.value - other.value)
  const backup = Math.max(0, ...values('roost_last_backup_timestamp_seconds').map(({ value }) => value))
  return section(
    dl(
      { class: 'vitals essentials' },
      fact('Free disk', bytes(fullest?.value), fullest && nodes.length > 1 && `On ${fullest.id}, which has the least.`),
      fact('Last backup', backup ? ago(backup) : 'None', !backup && ['Make one with ', code('roost backup'), '.']),
      awaited && notJoined(awaited),
    ),
  )
}

/** @param {{ names: string[], hasMore: boolean }} awaited */
function notJoined({ names, hasMore }) {
  const number = hasMore ? `${count(names.length)} or more` : names.length ? count(names.length) : 'Nobody'
  return fact('Not joined yet', number, names.length > 0 && a({ href: '#/people' }, bdi(list(names, 4))))
}

/** @param {string} name @param {string} value @param {any} detail */
const fact = (name, value, detail) => div({ 'data-key': name }, dt(name), dd(value), dd({ class: 'detail' }, detail))
