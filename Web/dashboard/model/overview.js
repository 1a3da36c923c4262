/**
 * What one node says of itself and of the others. Partitions are those that it leads, and those without a leader.
 * @typedef {{
 *   id: string, status: string, epoch: number, host: string, client_port?: number, admin_port?: number
 * }} Member
 * @typedef {{ node_id: string, role: string, match_index: number | null }} Replica
 * @typedef {{ id: number, leader: string | null, term: number, replicas: Replica[], last_index: number }} Partition
 * @typedef {{
 *   node_id: string, connected: boolean, queued_bytes: number, bytes_in: number, bytes_out: number,
 *   round_trip_us?: number, last_error: string | null
 * }} Link
 * @typedef {{
 *   full: boolean, damaged_rows: number, repaired_rows: number, waiting_rows: number,
 *   scrub: { percent: number, last_pass_at: string | null }
 * }} Storage
 * @typedef {{ kind: string, valid_from: number, expires_at: number }} Certificate
 * @typedef {{ id: string, state: string, host: string, peer_port: number }} RingMember
 * @typedef {{
 *   cluster: string, node_id: string, status: string, waiting_for: string | null,
 *   unfilled_replicas_everywhere: number, filling: { node_id: string }[],
 *   leaderless_partitions: number[], unsettled_partitions: number, awaited_nodes: string[],
 *   certificates: Certificate[], storage: Storage, members: Member[], problems: string[],
 *   ring: { replication: number, partitions: number, members: RingMember[] }
 * }} Cluster
 * @typedef {{
 *   node_id: string, answered: boolean, cluster?: Cluster, links?: Link[], partitions?: Partition[],
 *   metrics?: import('./metrics.js').Metrics
 * }} NodeAnswer
 * @typedef {{ node_id: string, at: number, nodes: NodeAnswer[] }} Overview
 */

/**
 * What all nodes say, as the one that served this page has gathered it.
 * @param {import('./admin.js').Admin} admin
 * @returns {Promise<Overview>}
 */
export const readOverview = (admin) => admin.get('/admin/overview')
