import { Follower, element } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { describe, followObstacle } from '../obstacles.js'

const PATIENCE_MS = 2000

const NOTICES = {
  offline: [t('No connection. What you write is sent as soon as there is one.'), t('Try now'), () => roost.retryNow()],
  limited: [t('The service is limited right now. What you write is sent as soon as it is back.')],
  replaced: [t('Roost is open in another window.'), t('Use it here'), () => roost.connect()],
}

/**
 * Says so where there is no connection, a proxy is in the way, the service is limited, the device is paused, or
 * nothing can be saved. A short gap is nobody's business: it would only flicker.
 */
export class ConnectionNotice extends Follower {
  #timer = null
  #notice
  #storageError = null
  #error = null
  #obstacle = null

  connectedCallback() {
    this.untilRemoved(roost.on('status', () => this.#watch()), roost.subscribe(({ storageError, error }) => {
      if (storageError === this.#storageError && error === this.#error) return
      this.#storageError = storageError
      this.#error = error
      this.#show(this.#notice)
    }))
    this.untilRemoved(followObstacle(obstacle => {
      this.#obstacle = obstacle
      this.#show(this.#notice)
    }))
    this.#watch()
  }

  #watch() {
    const { status } = roost
    if (status === 'online' || status === 'replaced') {
      clearTimeout(this.#timer)
      this.#timer = null
      this.#show(NOTICES[roost.limited ? 'limited' : status])
    } else {
      // The attempts in between change nothing for those who read it.
      this.#timer ??= setTimeout(() => this.#show(NOTICES.offline), PATIENCE_MS)
    }
  }

  #show(notice) {
    this.#notice = notice
    // It goes first: without storage, the promise to send later would not hold.
    const shown = this.#storageError ? [explain(this.#storageError)] : this.#error ? this.#pauseNotice()
      : this.#obstacleNotice() ?? notice
    if (!shown) return this.replaceChildren()
    const [text, action, run] = shown
    // A button that is made anew would lose the focus, and a click that has begun.
    if (this.textContent === text + (action || '')) return
    this.replaceChildren(element('p', {}, text))
    if (action) this.append(element('button', { type: 'button', className: 'link', onclick: run }, action))
  }

  /** The page around an element is not ours to reload. */
  #obstacleNotice() {
    if (this.#obstacle !== 'gateway') return this.#obstacle && [describe(this.#obstacle), ...NOTICES.offline.slice(1)]
    return [describe('gateway'), routeOf(this)?.isInAddress && t('Sign in'), () => location.reload()]
  }

  /** A page that has the element signs its users in by itself. */
  #pauseNotice() {
    const signOn = () => attempt(import('../sign-in/provider-login.js').then(({ signOnHere }) => signOnHere()))
    return [explain(this.#error), routeOf(this).isInAddress && t('Sign in'), signOn]
  }
}

customElements.define('roost-connection', ConnectionNotice)
