// Gives the page around the element the theme that the user has chosen. It is no module, so it runs before anything is
// drawn. `styles.js` does the same inside the element.
{
  const key = new URL('roost.theme', location.href).pathname.slice(1)
  const rules = [...document.styleSheets].flatMap(sheet => [...sheet.cssRules])
  /** What depends on the system's theme, each with the condition that it has there. */
  const switches = [
    ...rules.flatMap(rule => rule instanceof CSSMediaRule ? { owner: rule.media, name: 'mediaText' } : []),
    ...[...document.querySelectorAll('meta[media]')].map(owner => ({ owner, name: 'media' })),
  ].map(each => ({ ...each, condition: String(Reflect.get(each.owner, each.name)) }))
    .filter(({ condition }) => condition.includes('prefers-color-scheme'))

  /** @param {string | null} theme */
  const apply = theme => {
    for (const { owner, name, condition } of switches) {
      const isChosen = theme === 'light' || theme === 'dark'
      Reflect.set(owner, name, !isChosen ? condition : condition.includes(theme) ? 'all' : 'not all')
    }
  }
  addEventListener('storage', event => event.key === key && apply(event.newValue))
  try {
    apply(localStorage.getItem(key))
  } catch {
    // Where storage is forbidden, nothing was chosen.
  }
}
