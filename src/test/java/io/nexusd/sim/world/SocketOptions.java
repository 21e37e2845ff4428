package io.nexusd.sim.world;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;

/** The options of a channel. Of those of the kernel, only a linger time of 0 has an effect. */
final class SocketOptions extends DefaultChannelConfig {
    boolean resetsAtClose;

    SocketOptions(Channel channel) {
        super(channel);
    }

    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
        if (option.equals(ChannelOption.SO_LINGER)) {
            resetsAtClose = value.equals(0);
        }
        super.setOption(option, value);
        return true;
    }
}
