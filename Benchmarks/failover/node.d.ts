// The type check has no types of Node, so this declares the parts that the benchmark passes around.

declare module 'node:*'

declare module 'node:net' {
  export interface Socket extends AsyncIterable<Uint8Array> {
    on(event: string, listener: (bytes: Uint8Array) => void): Socket
    write(bytes: Uint8Array | string): void
    end(): void
    destroy(): void
    setNoDelay(): Socket
    setEncoding(name: 'utf8'): { on(event: 'data', listener: (text: string) => void): void }
  }
  export interface Server {
    listen(port: number, host: string): Server
    on(event: 'connection', listener: (socket: Socket) => void): void
    close(): void
  }
  export function connect(port: number, host: string): Socket
  export function createServer(): Server
}

declare module 'node:child_process' {
  import type { Socket } from 'node:net'

  export interface ChildProcess {
    pid: number
    exitCode: number | null
    signalCode: string | null
    stdin: Socket
    stdout: Socket
    stderr: Socket
    kill(signal?: string): boolean
  }
  export function spawn(program: string, args: string[], options?: object): ChildProcess
  export function execFileSync(program: string, args: string[], options?: object): string
}
