const RETRY_MS = 1000

/** A browser asks for no module twice, so only a reload gets one that has failed. */
export async function reloadOnceServed() {
  if (await fetch('api/auth', { cache: 'no-store' }).then(({ ok }) => ok, () => false)) location.reload()
  else setTimeout(reloadOnceServed, RETRY_MS)
}

/** Not after a reload, or a script that is blocked would reload the page for ever. */
export function recover() {
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'))
  if (visit?.type !== 'reload') reloadOnceServed()
}

// This module imports nothing, so it runs although `app.js` lacks one of its own.
document.querySelector('[src$="app.js"]')?.addEventListener('error', recover)
