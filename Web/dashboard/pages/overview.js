import { linkMap } from '../charts/links.js'
import { html } from '../draw/elements.js'
import { list } from '../draw/words.js'
import { essentials } from '../parts/essentials.js'
import { happened } from '../parts/happened.js'
import { nodes } from '../parts/nodes.js'
import { repairs } from '../parts/repairs.js'
import { vitals } from '../parts/vitals.js'

const { section, h2, div, p } = html
/** The most accounts that a node lists at once. */
const maxAccounts = 1000

/**
 * Everything at a glance.
 * @type {import('./visit.js').Page}
 */
export const overview = {
  title: () => '',
  every: 60,
  async load({ admin }) {
    if (!(await admin.getIfThere('/admin/team').catch(() => null))?.team) return null
    /** @type {import('../model/people.js').Account[] | null} */
    const accounts = await admin.getIfThere(`/admin/users?limit=${maxAccounts}`).catch(() => null)
    const names = accounts?.filter((one) => one.joined === false && !one.disabled).map((one) => one.username)
    return names ? { names: names.sort(), hasMore: accounts?.length === maxAccounts } : null
  },
  draw: ({ watch }, awaited) =>
    watch.look && [
      essentials(watch.look, awaited),
      section(vitals(watch), counted(watch.look)),
      nodes(watch),
      div({ class: 'beside' }, happened(watch), section(h2('Links'), linkMap(watch.look)), repairs(watch.look)),
    ],
}

/**
 * Who is in the figures, where it is not everybody.
 * @param {import('../model/look.js').Look} look
 */
function counted({ nodes }) {
  const told = nodes.filter((node) => node.says).map((node) => node.id)
  return told.length < nodes.length && p({ class: 'hint' }, `Counted by ${list(told)}.`)
}
