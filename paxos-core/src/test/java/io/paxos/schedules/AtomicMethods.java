// SPDX-License-Identifier: Apache-2.0
package io.paxos.schedules;

import org.jetbrains.lincheck.util.AnalysisSectionsKt;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;

/** Rewrites methods, so that each runs as if {@link Schedules#atomically} called it. */
final class AtomicMethods {
    private AtomicMethods() {}

    static void rewrite(MethodNode method) {
        var code = method.instructions;
        for (AbstractInsnNode instruction : code.toArray()) {
            if (instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN) {
                code.insertBefore(instruction, call("leaveIgnoredSection"));
            }
        }
        var start = new LabelNode();
        var handler = new LabelNode();
        code.insert(start);
        code.insert(call("enterIgnoredSection"));
        code.add(handler);
        code.add(new FrameNode(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"}));
        code.add(call("leaveIgnoredSection"));
        code.add(new InsnNode(Opcodes.ATHROW));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, handler, handler, null));
    }

    private static MethodInsnNode call(String name) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, Type.getInternalName(AnalysisSectionsKt.class), name, "()V");
    }
}
