import { Backoff } from './backoff.js'
import { newId } from '../base/ids.js'
import { Inbox } from './inbox.js'
import { Liveness } from './liveness.js'
import { NewestSeen } from './newest-seen.js'
import { Outbox } from './outbox.js'
import { Renewal } from './renewal.js'
import { Standing } from './standing.js'

/**
 * @typedef {import('./session-events').SessionEvent} Event
 * @typedef {import('./session-events').SessionAction} Action
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../http/nodes.js').Nodes} Nodes
 * @typedef {import('./timing.js').Timing} Timing
 */

/**
 * What a client decides about its connection: where to connect and when again, what to write, what to acknowledge. It
 * has no socket and no clock: events go in with the time, actions come out. docs/internals/sdk-behaviour.md tells the
 * rules.
 *
 * Whoever drives it performs the actions in order, feeds in nothing of a socket after `hangUp` or a later `dial`, and
 * sends `wake` when `wakeAt` is reached.
 */
export class Session {
  /** @type {'idle' | 'authorizing' | 'dialing' | 'online' | 'waiting'} */
  #phase = 'idle'
  /** Since when it is online. */
  #since = 0
  /** When the phase is over: the next attempt is due, or an answer is missing. */
  #until = Infinity
  #liveness
  #refusedTokens = 0
  /** How long to stay away at least, where a node has refused the session. */
  #toldToWait = 0
  #standing = new Standing()
  #renewal
  #isSuspended = false
  /** @type {Action[]} */
  #actions = []

  /** @param {Nodes} nodes @param {Timing} timing @param {() => number} random as `Math.random` */
  constructor(nodes, timing, random) {
    this.timing = timing
    this.nodes = nodes
    this.backoff = new Backoff(random, timing.backoff)
    this.outbox = new Outbox(timing.outbox)
    this.inbox = new Inbox(timing.inbox)
    this.#renewal = new Renewal(timing.renewal)
    this.#liveness = new Liveness(timing)
    this.cluster = /** @type {string | undefined} */ (undefined)
    /** It is replaced whenever the known seqs are forgotten. */
    this.newestSeen = new NewestSeen()
    /** The session has stopped because its node is older than version 1.5. */
    this.isNodeTooOld = false
    /** The last `welcome` has offered the frames `overview` and `describe`. */
    this.hasOverview = false
  }

  /** When to send `wake`. */
  get wakeAt() {
    const silentAt = this.#liveness.dueAt(this.outbox.waitingSince)
    if (this.#phase !== 'online') return Math.min(this.#until, this.#phase === 'dialing' ? silentAt : Infinity)
    const due = [this.inbox, this.#standing, this.#renewal].map(({ dueAt }) => dueAt)
    return Math.min(silentAt, this.outbox.releaseAt, this.#answerDueAt, ...due)
  }

  get #answerDueAt() {
    return this.outbox.answerDueAt + this.#liveness.slack
  }

  /** @param {Event} event @param {number} now milliseconds @returns {Action[]} */
  receive(event, now) {
    this.#actions = []
    this.#handle(event, now)
    for (const frame of this.outbox.takeFailed(now)) this.#actions.push({ do: 'deliver', frame })
    if (this.#phase === 'online') this.#write(now)
    return this.#actions
  }

  /** @param {Event} event @param {number} now */
  #handle(event, now) {
    switch (event.type) {
      case 'start': return this.#phase === 'idle' && this.#authorize(false)
      case 'authorized': return this.#phase === 'authorizing' && this.#dial(now)
      case 'signedOut': return this.#phase === 'authorizing' && this.#end('signedOut')
      case 'failed': return this.#phase === 'authorizing' && this.#wait(this.backoff.next(event.retryAfter), now)
      case 'received': return this.#received(event.frame, now)
      case 'closed': return this.#closed(event.code, now)
      case 'spareWelcomed': return this.#liveness.hasSpare && this.#moveToSpare(event.frame, now)
      case 'spareFailed': return this.#liveness.hasSpare && this.#liveness.spareFailed(now)
      case 'renewed': return this.#renewed(event.token, now)
      case 'perform': return this.outbox.add(event.operation, event.isUnsent)
      case 'forget': return this.outbox.remove(event.id)
      case 'stored': return this.inbox.stored(event.conversation, event.seq)
      case 'storedUpdate': return this.inbox.storedUpdate(event.frame)
      // Before the `welcome`, a newer message of a cluster that has gone back in time would hide that.
      case 'loaded': return this.#phase === 'online' && this.newestSeen.hear(event.frame)
      case 'tell': return this.#tell(event.frame)
      case 'state': return this.#standing.set(event.key, event.frame)
      case 'hurry': return this.#hurry(now)
      case 'suspend': return this.#suspend(event.isSuspended, now)
      case 'look': return this.#phase === 'online' && this.#look(now)
      case 'redial': return this.#phase === 'online' && this.#hangUp(now)
      case 'wake': return this.#wake(now)
      case 'stop': return this.#stop(event.status ?? 'idle', now)
    }
  }

  // ------------------------------------------------------------------------------------------------ connecting

  /** @param {boolean} fresh the last token was refused */
  #authorize(fresh) {
    this.isNodeTooOld = false
    if (this.#isSuspended) return this.#waitForResume()
    this.#phase = 'authorizing'
    this.#until = Infinity
    this.#actions.push({ do: 'status', status: 'connecting' }, { do: 'authorize', fresh })
  }

  /** @param {number} now */
  #dial(now) {
    this.#phase = 'dialing'
    this.#until = now + this.timing.welcomeWithin
    this.#liveness.dialled(this.backoff.failures, now)
    if (this.backoff.failures === 0) this.nodes.followRequests()
    this.#actions.push({ do: 'dial', node: this.nodes.current })
  }

  /** @param {number | undefined} code @param {number} now */
  #closed(code, now) {
    if (this.#phase !== 'dialing' && this.#phase !== 'online') return
    const lasted = this.#phase === 'online' && now >= this.#since + this.timing.lastingAfter
    if (lasted) {
      this.backoff.succeeded()
      this.#refusedTokens = 0
    }
    const toldToWait = this.#toldToWait
    this.#toldToWait = 0
    const isExplained = this.outbox.suspectOfClosing(code) ||
      (code === 4409 && this.#liveness.mayHaveReplacedItself())
    this.#disconnected(now)
    switch (isExplained ? undefined : code) {
      case 4401:
        return ++this.#refusedTokens > this.timing.maxRefusedTokens ? this.#end('signedOut') : this.#authorize(true)
      // A refusal that names a delay will pass, as that of a paused token does.
      case 4403: return toldToWait ? this.#wait(this.backoff.next(toldToWait), now) : this.#end('signedOut')
      case 4409: return this.#end('replaced')
      case 1002: case 1003: case 1007: case 1009: case 4400: case 4429:
        return this.#wait(this.backoff.between(this.timing.later, this.timing.later * 4), now)
      default: return this.#wait(this.backoff.next(toldToWait), now)
    }
  }

  /** @param {number} now */
  #disconnected(now) {
    if (this.#liveness.reset(now)) this.#actions.push({ do: 'dropSpare' })
    this.inbox.disconnected()
    this.outbox.disconnected()
    this.#standing.disconnected()
    this.#renewal = new Renewal(this.timing.renewal)
  }

  /**
   * To another node, later.
   * @param {number} delay @param {number} now
   */
  #wait(delay, now) {
    this.nodes.next()
    this.#phase = 'waiting'
    this.#until = now + delay
    this.#actions.push({ do: 'status', status: 'offline', retryAt: this.#until })
  }

  /**
   * As after a lost connection, what is unanswered is written again in the next session.
   * @param {boolean} isSuspended @param {number} now
   */
  #suspend(isSuspended, now) {
    this.#isSuspended = isSuspended
    if (!isSuspended) return this.#hurry(now)
    if (this.#phase === 'idle') return
    if (this.#phase === 'dialing') this.#liveness.dialAbandoned(now)
    if (this.#phase === 'online') this.#acknowledge(Infinity)
    if (this.#phase === 'online' || this.#phase === 'dialing') this.#actions.push({ do: 'hangUp' })
    this.#disconnected(now)
    this.#waitForResume()
  }

  #waitForResume() {
    this.#end('idle')
    this.#phase = 'waiting'
  }

  /** @param {'idle' | 'connecting' | 'signedOut' | 'replaced'} status */
  #end(status) {
    this.#phase = 'idle'
    this.#until = Infinity
    this.#refusedTokens = 0
    this.#actions.push({ do: 'status', status })
  }

  /** @param {number} now */
  #hangUp(now) {
    if (this.#phase === 'dialing') this.#liveness.dialAbandoned(now)
    this.#actions.push({ do: 'hangUp' })
    this.#closed(undefined, now)
  }

  /**
   * Stops until the next `start`. No other node is tried, because one of version 1.5 cannot be in the same cluster.
   * @param {number} now
   */
  #leaveOldNode(now) {
    this.isNodeTooOld = true
    this.#actions.push({ do: 'hangUp' })
    this.#disconnected(now)
    this.#end('idle')
  }

  /**
   * What was under way is forgotten here: whoever starts again, perhaps another user, says what there is to do.
   * @param {'idle' | 'connecting'} status @param {number} now
   */
  #stop(status, now) {
    if (this.#phase === 'online') this.#acknowledge(Infinity)
    if (this.#phase === 'online' || this.#phase === 'dialing') this.#actions.push({ do: 'hangUp' })
    this.outbox = new Outbox(this.timing.outbox)
    this.inbox = new Inbox(this.timing.inbox)
    this.newestSeen = new NewestSeen()
    if (this.#phase === 'idle') return
    this.#disconnected(now)
    this.#end(status)
  }

  // ------------------------------------------------------------------------------------------------------ time

  /** @param {number} now */
  #look(now) {
    if (this.#liveness.looked(now)) this.#tell({ op: 'ping' })
    // The timers of a hidden tab are late, and it may hold the connection for a visible one.
    this.#wake(now)
  }

  /**
   * The network is back, or somebody looks at the page again: no time for patience.
   * @param {number} now
   */
  #hurry(now) {
    if (this.#phase === 'waiting') this.#authorize(false)
    else if (this.#phase === 'online' && this.#liveness.ping('urgent', now)) this.#tell({ op: 'ping' })
  }

  /** @param {number} now */
  #wake(now) {
    if (this.#phase === 'waiting' && now >= this.#until) return this.#authorize(false)
    if (this.#phase === 'dialing' && now >= this.#until) return this.#hangUp(now)
    if (this.#phase !== 'online' && this.#phase !== 'dialing') return
    switch (now >= this.#answerDueAt ? 'hangUp' : this.#liveness.step(this.outbox.waitingSince, now)) {
      case 'ping': return this.#tell({ op: 'ping' })
      case 'dialSpare': return this.#actions.push({ do: 'dialSpare', node: this.nodes.after(this.#liveness.spares) })
      case 'dropSpare': return this.#actions.push({ do: 'dropSpare' })
      case 'hangUp':
        this.#liveness.left(now)
        return this.#hangUp(now)
    }
  }

  /**
   * The application sees the same statuses as after any lost connection.
   * @param {Frame} welcome @param {number} now
   */
  #moveToSpare(welcome, now) {
    this.nodes.next(this.#liveness.spares)
    this.#liveness.moved(now)
    this.#disconnected(now)
    this.#actions.push({ do: 'useSpare' }, { do: 'status', status: 'offline', retryAt: now })
    this.#actions.push({ do: 'status', status: 'connecting' })
    this.#welcomed(welcome, now)
  }

  // ---------------------------------------------------------------------------------------------------- frames

  /** @param {Frame} frame @param {number} now */
  #received(frame, now) {
    if (this.#phase !== 'dialing' && this.#phase !== 'online') return
    if (this.#liveness.heard(now)) this.#actions.push({ do: 'dropSpare' })
    if (frame.n) this.outbox.deliveredAt = now
    this.newestSeen.hear(frame)
    switch (frame.op) {
      case 'welcome': return this.#welcomed(frame, now)
      case 'pong': return this.#liveness.ponged()
      case 'token_expiring': return this.#renewal.begin(now + (frame.expires_in_ms ?? 0), now)
      case 'message': case 'changed': {
        const isNew = this.inbox.receive(/** @type {any} */ (frame))
        if (isNew) this.outbox.follow(frame)
        this.#actions.push(isNew ? { do: 'deliver', frame } : { do: 'update', frame })
        return
      }
      case 'updated':
        frame.conversation_id = frame.message.conversation_id
        this.inbox.receiveUpdate(/** @type {any} */ (frame))
        break
      case 'reload':
        if (frame.n) this.inbox.receiveUpdate(/** @type {any} */ (frame))
        break
      case 'accepted':
        this.#liveness.answered()
        this.outbox.remove(frame.id)
        break
      case 'error':
        if (this.#phase === 'dialing') {
          this.#toldToWait = frame.retry_after_ms ?? 0
          return
        }
        if (this.#refused(frame, now)) return
    }
    this.#actions.push({ do: 'deliver', frame })
  }

  /** @param {Frame} welcome @param {number} now */
  #welcomed(welcome, now) {
    // Nodes of version 1.5 and later always name this feature.
    if (!welcome.features?.includes('notices')) return this.#leaveOldNode(now)
    this.#phase = 'online'
    this.#since = now
    this.hasOverview = welcome.features.includes('overview')
    this.#liveness.heartbeat = Math.max(1, welcome.heartbeat ?? 30) * 1_000
    this.nodes.learn(welcome.nodes ?? [])
    if (welcome.node_url) this.nodes.tryLast(welcome.node_url)
    this.nodes.prefer(this.nodes.current)
    if (welcome.rewound === true || (this.cluster && welcome.cluster_id !== this.cluster)) {
      this.newestSeen = new NewestSeen()
      this.#actions.push({ do: 'deliver', frame: { op: 'restored', errors: this.outbox.dropSeqs() } })
    }
    this.cluster = welcome.cluster_id
    const limited = welcome.limited === true && { limited: true }
    this.#actions.push({ do: 'status', status: 'online', ...limited }, { do: 'deliver', frame: welcome })
    this.outbox.connected(welcome.max_frame)
  }

  /**
   * Whether it is dealt with here: then nobody else needs to know.
   * @param {Frame} error @param {number} now
   */
  #refused(error, now) {
    const { id, retryable, retry_after_ms: retryAfter } = error
    if (!id) return !error.seq && !retryable && this.outbox.suspect(error, now)
    if (id === this.#renewal.frameId) {
      this.#renewal.failed(now)
      return true
    }
    const until = now + (retryAfter ?? this.backoff.between(50, 500))
    if (this.outbox.slowDown(error, until)) return false
    if (retryable) return this.#standing.postpone(id, until) || this.outbox.postpone(id, until)
    this.outbox.remove(id)
    return false
  }

  /** @param {string | null} token @param {number} now */
  #renewed(token, now) {
    if (!token) return this.#renewal.failed(now)
    this.#tell({ op: 'token', id: (this.#renewal.frameId = newId(now)), token })
  }

  /**
   * Writes what is due.
   * @param {number} now
   */
  #write(now) {
    for (const frame of [...this.#standing.take(now), ...this.outbox.take(now)]) this.#tell(frame)
    if (this.#renewal.take(now)) this.#actions.push({ do: 'renew' })
    this.#acknowledge(now)
  }

  /** @param {number} now */
  #acknowledge(now) {
    const n = this.inbox.acknowledge(now)
    if (n !== null) this.#tell({ op: 'ack', n })
  }

  /**
   * For what is not worth keeping: without a connection it is dropped.
   * @param {Frame} frame
   */
  #tell(frame) {
    if (this.#phase === 'online') this.#actions.push({ do: 'write', frame })
  }
}
