import type { Store } from './client.js'

/** React Native's AsyncStorage has this shape. A key must be written completely or not at all. */
export interface KeyValueStorage {
  getItem(key: string): Promise<string | null | undefined>
  /** Resolves when the value would survive the end of the app. */
  setItem(key: string, value: string): Promise<unknown>
  removeItem(key: string): Promise<unknown>
  getAllKeys(): Promise<readonly string[]>
}

/** Uses only the keys that begin with `name` (default: `roost`) and a colon. One client at a time may use a name. */
export function keyValueStore(storage: KeyValueStorage, name?: string): Store
