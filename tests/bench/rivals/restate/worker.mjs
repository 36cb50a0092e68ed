// What scripts/bench restate measures, beside tests/bench/load/load.c: a handler of three durable
// steps, each of which changes one member. Usage: node worker.mjs PORT (of loopback)
import * as http2 from "node:http2";
import { createEndpointHandler, service } from "@restatedev/restate-sdk";

const advance = ({ data }) => ({ data: { ...data, stage: data.stage + 1 } });

const steps = service({
    name: "steps",
    handlers: {
        three: async (ctx, data) => {
            const a = await ctx.run("a", () => advance(data));
            const b = await ctx.run("b", () => advance(a));
            return await ctx.run("c", () => advance(b));
        },
    },
});

const server = http2.createServer(createEndpointHandler({ services: [steps] }));
server.listen(Number(process.argv[2]), "127.0.0.1");
