import { onDemand } from '../base/environment.js'

const METHODS = [
  'settings', 'update', 'becomeAdmin', 'people', 'updatePerson', 'previewRemoval', 'removePerson', 'ownerless',
  'possibleOwners', 'nameOwner', 'reports', 'closeReports', 'deleteMessage', 'createResetLink',
]

/**
 * Returns the team's methods. Their code is loaded with the first call, because few users are admins.
 * @param {import('../core/core.js').Core} core @param {<Module>(load: () => Promise<Module>) => Promise<Module>} load
 * @returns {import('../../client').Team}
 */
export function teamOf(core, load) {
  const team = async () => (await load(onDemand.team)).teamOf(core)
  const invites = async () => (await team()).invites
  return { ...forwarding(METHODS, team), invites: forwarding(['create', 'list', 'revoke'], invites) }
}

/** @param {string[]} names @param {() => Promise<any>} target @returns {any} */
const forwarding = (names, target) => Object.fromEntries(names.map(name =>
  [name, async (/** @type {unknown[]} */ ...values) => (await target())[name](...values)]))
