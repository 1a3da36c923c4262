/** @typedef {Event & { prompt(): Promise<unknown> }} InstallPrompt */

/** @type {InstallPrompt | undefined} */
let installPrompt

/** Whether fingers are the main way to point, as on phones and tablets. */
export const isTouchScreen = () => matchMedia('(pointer: coarse)').matches

/** iOS has no prompt. It only tells whether the page was opened from the Home Screen. */
export const isInstallable = () => Boolean(installPrompt) || Reflect.get(navigator, 'standalone') === false

/** The browser hands over its prompt soon after the page has loaded, so this must run before the sign-in. */
export function keepInstallPrompt() {
  addEventListener('beforeinstallprompt', event => {
    // Phones would otherwise lay a banner of their own over the chat.
    if (isTouchScreen()) event.preventDefault()
    installPrompt = /** @type {InstallPrompt} */ (event)
  })
  addEventListener('appinstalled', takeInstallPrompt)
}

/** Returns the browser's prompt and forgets it, because it can be shown only once. */
export function takeInstallPrompt() {
  const taken = installPrompt
  installPrompt = undefined
  return taken
}
