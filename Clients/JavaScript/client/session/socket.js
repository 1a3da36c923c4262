/**
 * One connection. What is heard of it after `close` is not told.
 * @param {typeof WebSocket} Socket @param {string} url @param {string[]} protocols
 * @param {{ onFrame: (frame: any) => void, onClosed: (code: number, error?: unknown) => void }} listener
 */
export function openSocket(Socket, url, protocols, { onFrame, onClosed }) {
  let isClosed = false
  /** @type {unknown} Why the socket has failed, where the platform says so. */
  let failure
  const closed = (/** @type {number} */ code) => {
    if (!isClosed) onClosed(code, failure)
    isClosed = true
  }
  /** @type {WebSocket} */
  let socket
  try {
    socket = new Socket(url, protocols)
  } catch (error) {
    // Only the name is passed on, because the message may quote the token.
    failure = `the WebSocket was refused with a ${/** @type {Error} */ (error).name}`
    // A browser refuses some addresses outright, such as plain ones on a secure page.
    queueMicrotask(() => closed(1006))
    return { write() {}, close() { isClosed = true } }
  }
  // In React Native, a socket that was closed while it was connecting may open all the same.
  socket.onopen = () => { if (isClosed) socket.close(1000) }
  socket.onmessage = ({ data }) => { if (!isClosed) onFrame(JSON.parse(data)) }
  socket.onerror = (/** @type {any} */ event) => { failure = event?.error ?? event?.message }
  socket.onclose = ({ code }) => closed(code)
  return {
    /** @param {object} frame */
    write(frame) {
      if (socket.readyState === socket.OPEN) socket.send(JSON.stringify(frame))
    },
    close() {
      isClosed = true
      socket.close(1000)
    },
  }
}
