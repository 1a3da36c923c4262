import { roost } from './roost.js'
import { keep, onDevice, own } from './storage.js'

/** @typedef {{ name: string, logo: string | null, membersInvite: boolean }} Team */

/** The team is kept on the device, so that the page has it without a connection too. */
const KEY = own('roost.team')

/** @type {Set<(team: Team | null) => void>} */
const listeners = new Set()
/** @type {Team | null} */
let current = JSON.parse(onDevice.getItem(KEY) ?? 'null')

export const currentTeam = () => current

/** @param {Team | null} told */
export function learnTeam(told) {
  const team = told && { name: told.name, logo: told.logo, membersInvite: told.membersInvite }
  if (JSON.stringify(team) === JSON.stringify(current)) return
  keep(KEY, JSON.stringify(current = team))
  for (const listener of listeners) listener(team)
}

/**
 * Calls the listener now, and whenever the team changes. Returns what ends that.
 * @param {(team: Team | null) => void} listener
 */
export function followTeam(listener) {
  listeners.add(listener)
  listener(current)
  return () => void listeners.delete(listener)
}

export const usualDensity = () => current ? 'compact' : 'comfortable'

export const isAdmin = () => current !== null && roost.me?.role === 'admin'

/** Whether the user may make links that create an account. */
export const mayInvite = () => isAdmin() || Boolean(current?.membersInvite && !roost.me?.guest)

/** This key is set in the tab in which the setup link was used, until its steps are done. */
export const SETTING_UP = own('roost.setting-up')
