/**
 * What one node says of itself and of the others. Partitions are those that it leads, and those without a leader.
 * @typedef {{
 *   id: string, status: string, epoch: number, host: string, client_port?: number, admin_port?: number
 * }} Member
 * @typedef {{ node_id: string, role: string, match_index: number | null }} Replica
 * @typedef {{
 *   id: number, leader: string | null, term: number, replicas: Replica[], last_index: number, accounts: number
 * }} Partition
 * @typedef {{
 *   node_id: string, connected: boolean, queued_bytes: number, bytes_in: number, bytes_out: number,
 *   round_trip_us?: number, last_error: string | null
 * }} Link
 * @typedef {{
 *   full: boolean, stalled?: boolean, damaged_rows: number, repaired_rows: number, waiting_rows: number,
 *   scrub: { percent: number, last_pass_at: string | null }
 * }} Storage
 * @typedef {{ kind: string, valid_from: number, expires_at: number }} Certificate
 * @typedef {{ id: string, state: string, host: string, peer_port: number }} RingMember
 * @typedef {{
 *   cluster: string, node_id: string, status: string, waiting_for: string | null,
 *   unfilled_replicas_everywhere: number, filling: { node_id: string }[],
 *   leaderless_partitions: number[], unsettled_partitions: number, awaited_nodes: string[],
 *   certificates: Certificate[], storage: Storage, members: Member[], problems: string[],
 *   recent?: { elections: number }, client_url: string,
 *   ring: { replication: number, partitions: number, members: RingMember[] }
 * }} Cluster
 * @typedef {{
 *   node_id: string, answered: boolean, cluster?: Cluster, links?: Link[], partitions?: Partition[],
 *   metrics?: import('./metrics.js').Metrics
 * }} NodeAnswer
 * @typedef {{ node_id: string, at: number, health: Health, nodes: NodeAnswer[], isLimited?: boolean }} Overview
 */

/**
 * The node's judgement of the cluster. The page shows it, and makes none of its own.
 * @typedef {{ what: string, means: string, first: string, node?: string, command?: string }} Advice
 * @typedef {{ findings: (Advice & { level: keyof typeof levels })[], copies: string }} Health
 * @typedef {'bad' | 'warn' | 'note'} Level how a finding is drawn
 * @typedef {Advice & { level: Level }} Finding
 */
const levels = /** @type {const} */ ({ critical: 'bad', error: 'warn', warning: 'warn', note: 'note' })

/** @param {Health} health @returns {Finding[]} */
export const findingsOf = ({ findings }) => findings.map((finding) => ({ ...finding, level: levels[finding.level] }))

/**
 * What all nodes say, as the one that served this page has gathered it.
 * @param {import('./admin.js').Admin} admin
 * @returns {Promise<Overview>}
 */
export async function readOverview(admin) {
  const { token } = admin
  try {
    return await (token ? admin.get('/admin/overview') : readLimitedOverview(admin))
  } catch (error) {
    if (/** @type {import('./admin.js').Refusal} */ (error).status !== 401) throw error
    // Another token may have been entered during the request.
    if (admin.token !== token) return readOverview(admin)
    if (!token) throw error
    admin.token = ''
    admin.isTokenRefused = true
    return readOverview(admin)
  }
}

/**
 * The part of the overview that a node gives to its own machine without a token.
 * @param {import('./admin.js').Admin} admin
 * @returns {Promise<Overview>}
 */
async function readLimitedOverview(admin) {
  /** @type {Cluster} */
  const cluster = await admin.get('/admin/cluster')
  const health = await admin.get('/admin/health')
  const { node_id } = cluster
  const others = cluster.members.filter(({ id }) => id !== node_id)
  const nodes = others.map(({ id, status }) => ({ node_id: id, answered: status === 'alive' }))
  const own = { node_id, answered: true, cluster }
  return { node_id, at: Date.now() / 1000, health, nodes: [own, ...nodes], isLimited: true }
}
