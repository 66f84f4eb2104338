// Re-exports Preact, which the build unpacks into lib/. index.html loads both of its scripts before any module.
export const { h, render, Fragment, createContext } = globalThis.preact
export const { useContext, useEffect, useLayoutEffect, useRef, useState } = globalThis.preactHooks
