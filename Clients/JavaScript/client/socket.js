/**
 * One connection. What is heard of it after `close` is not told.
 * @param {typeof WebSocket} Socket @param {string} url @param {string[]} protocols
 * @param {{ onFrame: (frame: any) => void, onClosed: (code: number) => void }} listener
 */
export function openSocket(Socket, url, protocols, { onFrame, onClosed }) {
  let isClosed = false
  const closed = (/** @type {number} */ code) => {
    if (!isClosed) onClosed(code)
    isClosed = true
  }
  /** @type {WebSocket} */
  let socket
  try {
    socket = new Socket(url, protocols)
  } catch {
    // A browser refuses some addresses outright, such as plain ones on a secure page.
    queueMicrotask(() => closed(1006))
    return { write() {}, close() { isClosed = true } }
  }
  // In React Native, a socket that was closed while it was connecting may open all the same.
  socket.onopen = () => { if (isClosed) socket.close(1000) }
  socket.onmessage = ({ data }) => { if (!isClosed) onFrame(JSON.parse(data)) }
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
