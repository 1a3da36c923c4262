import './shell/sign-in/sign-in.js'
import { element, write } from './base/dom.js'
import { attempt, explain } from './base/errors.js'
import { direction, loadLanguage, locale, t, translate } from './base/language.js'
import { OPTIONS, roost, useClient } from './base/roost.js'
import { HERE, onDevice } from './base/storage.js'
import { followTeam } from './base/team.js'
import { noteAfterReload, showKeptNote } from './base/ui/notes.js'
import { followUpdates } from './base/updates.js'
import { Roost } from './client.js'
import { claimStorage, forgetAccount, SIGN_ON } from './conversation/forget-account.js'
import { loadFirstScreen } from './shell/first-screen.js'
import { claimNotifications, close as closeNotifications } from './shell/notifications/notifications.js'
import { describe, followObstacle } from './shell/obstacles.js'
import { keepInstallPrompt } from './shell/phone/installable.js'
import { recover, reloadOnceServed } from './shell/recover.js'
import { endReason, expectSession, hasSignedOut, noteEnd } from './shell/sign-in/thrown-out.js'

const signIn = document.querySelector('sign-in')
const waiting = document.getElementById('waiting')
const stuck = document.getElementById('stuck')
/** The session has ended, and the page that follows decides what comes next. */
let isReloading = false

const resetCode = () => /^#reset=([\w-]+)/.exec(location.hash)?.[1]
const hasLinkCode = () => location.hash.startsWith('#link=')
const signOnModule = () =>
  onDevice.getItem(SIGN_ON) ? import('./shell/sign-in/sign-on-again.js').catch(() => null) : null

/** Shows the chats where somebody is signed in, else the sign-in, which needs little and is there at once. */
async function begin() {
  // The browser has come back from an identity provider.
  if (/[?&](code|error)=/.test(location.search)) await finishSignOn()
  if (resetCode()) await (await import('./shell/sign-in/reset.js')).resetPassword(signIn, resetCode())
  if (hasLinkCode()) await (await import('./shell/devices/claim.js')).followLink(signIn)
  // Another app has shared something before the service worker ran, so the node got it and has dropped it.
  if (location.hash === '#share-again') {
    history.replaceState(null, '', '.')
    noteAfterReload(t('Nothing was shared. Share it again once you are signed in.'))
  }
  // After a sign-in, what is left of a former user goes at once, even if no connection follows.
  await claimBrowser()
  const stopExplaining = explainObstacle()
  try {
    await roost.connect().finally(stopExplaining)
  } catch (error) {
    return error.code === 'unauthorized' ? askToSignIn() : write(waiting, explain(error))
  }
  await claimBrowser()
  expectSession(true)
  await signIn.followInvite()
  await import('./shell/page.js')
  showKeptNote()
  signOnModule()?.then(module => module?.signOnBeforeExpiry())
}

async function finishSignOn() {
  const [{ finish }, { rememberSignOn }] =
    await Promise.all([import('./shell/sign-in/provider-login.js'), import('./shell/sign-in/sign-on-again.js')])
  const issuer = await finish(signIn)
  if (issuer) await rememberSignOn(issuer)
}

async function claimBrowser() {
  if (roost.me) await Promise.allSettled([claimNotifications(roost.me.id), claimStorage(roost.me.id)])
}

/** An expiry leaves all that is stored, and the subscription to pushes. They go if somebody else signs in next. */
async function askToSignIn() {
  const hasExpired = await roost.hasExpired() && !endReason()
  if (isReloading) return
  if (hasExpired) {
    closeNotifications(() => true).catch(() => {})
    if (await (await signOnModule())?.signOnAfterExpiry()) return
    // Another tab may be on its way to the provider.
    addEventListener('storage', ({ key, newValue }) => key === SIGN_ON && newValue && location.reload())
  } else {
    navigator.clearAppBadge?.().catch(() => {})
    await Promise.allSettled([claimNotifications(), forgetAccount(endReason())])
  }
  await signIn.show(hasExpired)
}

/** Says why there are no chats yet. A paused device that has none stored offers to sign on. */
function explainWaiting() {
  const onclick = () => attempt(import('./shell/sign-in/provider-login.js').then(({ signOnHere }) => signOnHere()))
  const signOn = element('button', { type: 'button', className: 'link', onclick }, t('Sign in'))
  let shown
  roost.subscribe(({ storageError, error }) => {
    const problem = storageError ?? error
    if (problem === shown) return
    shown = problem
    waiting.replaceChildren(problem ? explain(problem) : t('Connecting…'), ...error ? [' ', signOn] : [])
    stuck.hidden = Boolean(error)
  })
}

/** Until the first connection, the advice to check one's own connection gives way if a proxy is to blame. */
function explainObstacle() {
  const advice = stuck.textContent
  const onclick = () => location.reload()
  const signOn = element('button', { type: 'button', className: 'link', onclick }, t('Sign in'))
  const show = obstacle => {
    stuck.replaceChildren(obstacle ? describe(obstacle) : advice, ...obstacle === 'gateway' ? [' ', signOn] : [])
    stuck.classList.toggle('certain', Boolean(obstacle))
  }
  const stop = followObstacle(show)
  return () => {
    stop()
    show(null)
  }
}

/**
 * Whatever was on screen goes with the account. The sign-in that follows ends the notifications.
 * @param {import('/client.js').AccountEnd} [reason]
 */
async function signedOut(reason) {
  isReloading = true
  if (reason) noteEnd(reason)
  if (reason || hasSignedOut()) {
    history.replaceState(null, '', '.')
    const forgetShared = globalThis.caches?.open('roost').then(cache => cache.delete('shared'))
    await Promise.allSettled([forgetAccount(reason), forgetShared])
  }
  location.reload()
}

/** Puts the team's logo in place of Roost's. Setting the same address again would make another request. */
function showLogo(node, property) {
  const own = node[property]
  followTeam(team => {
    const logo = team?.logo ?? own
    if (node[property] !== logo) node[property] = logo
  })
}

useClient(new Roost({ nodes: [HERE], ...OPTIONS }))
signIn.addEventListener('signed-in', () => {
  onDevice.removeItem(SIGN_ON)
  begin().catch(reloadOnceServed)
})
roost.on('signedOut', signedOut)
// A reset link or a device's link that is pasted into an open page must not be taken for the address of a chat.
addEventListener('popstate', event => {
  if (!resetCode() && !hasLinkCode()) return
  event.stopImmediatePropagation()
  location.reload()
})
followTeam(team => { document.title = team?.name ?? 'Roost' })
showLogo(document.querySelector('link[rel=icon]'), 'href')
showLogo(signIn.querySelector('img'), 'src')
// The chat needs these next, and asks again if they fail.
loadFirstScreen('').catch(() => {})
followUpdates()
keepInstallPrompt()
loadLanguage().then(() => {
  Object.assign(document.documentElement, { lang: locale, dir: direction() })
  translate(document.body)
  explainWaiting()
  begin().catch(recover)
})
