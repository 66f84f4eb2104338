/** Waits for `ms`, and then throws if `signal` was aborted. */
export async function pause(ms, signal) {
  await new Promise(resolve => setTimeout(resolve, ms))
  signal.throwIfAborted()
}
