import { t } from '../../base/language.js'

/**
 * The name of a device in the user's language. A browser that has not named itself, such as one with the element, has
 * only a number.
 * @param {{ id?: string, name: string | null }} device
 */
export function nameOfDevice({ id = '', name }) {
  const [, browser, system] = /^(.+) on (.+)$/.exec(name ?? '') ?? []
  if (system) return t('{browser} on {system}', { browser, system })
  return name ?? (/^[0-9a-f-]{36}$/.test(id) ? t('A browser ({id})', { id: id.slice(-4) }) : id)
}
